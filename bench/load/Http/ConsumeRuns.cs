using System.Diagnostics;
using System.Text;
using System.Text.Json;

namespace Platform.Load.Http;

/// <summary>Consuming with one v2 consumer instance.</summary>
internal static class ConsumeRuns
{
    private const int RecordsPerRequest = 1_000;
    private const int PayloadBytes = 1_000;
    private const string V2Json = "application/vnd.kafka.json.v2+json";

    public static async Task V2Async(Setting setting)
    {
        await setting.TopicAsync("bench-v2", 1);
        var item = $$$"""{"value":{"text":"{{{new string('x', PayloadBytes - 12)}}}"}}""";
        var body = $$"""{"records":[{{string.Join(',', Enumerable.Repeat(item, RecordsPerRequest))}}]}""";
        for (var sent = 0; sent < setting.Records; sent += RecordsPerRequest)
            await Setting.SendAsync(HttpMethod.Post, $"http://{setting.Rest}/topics/bench-v2", body, V2Json);
        const string control = "application/vnd.kafka.v2+json";
        var created = JsonDocument.Parse(await Setting.SendAsync(HttpMethod.Post, $"http://{setting.Rest}/consumers/bench-v2",
            """{"format":"json","auto.offset.reset":"earliest","auto.commit.enable":"false","fetch.min.bytes":"1"}""", control));
        var uri = new Uri(created.RootElement.GetProperty("base_uri").GetString()!);
        await Setting.SendAsync(HttpMethod.Post, $"{uri}/assignments",
            """{"partitions":[{"topic":"bench-v2","partition":0}]}""", control);
        await using var http = await RawHttp.ConnectAsync(setting.Rest);
        var request = Encoding.ASCII.GetBytes($"GET {uri.AbsolutePath}/records?max_bytes=4000000&timeout=1000 HTTP/1.1\r\n"
            + $"Host: {setting.Rest}\r\nAccept: {V2Json}\r\n\r\n");
        var (bytes, clock) = (0L, Stopwatch.StartNew());
        for (long read; (read = await http.SendAsync(request)) > 2;)
            bytes += read;
        // The last, empty answer waited for a second.
        var seconds = clock.Elapsed.TotalSeconds - 1;
        var megabytes = (double)setting.Records * PayloadBytes / 1e6;
        Figure.Print("v2 consume, 1 KB JSON records, one instance: MB/s", megabytes / seconds);
        if (bytes < (long)setting.Records * PayloadBytes)
            throw new InvalidDataException($"only {bytes} bytes were read");
    }
}
