namespace Platform.Compatibility;

/// <summary>The binary with the socket, file and zstd code paths that Windows and macOS take.</summary>
[Trait("Suite", "Slow")]
public sealed class PortableIoTests
{
    private static readonly string[] Codecs = ["none", "gzip", "snappy", "lz4", "zstd"];

    [Fact, Requires(Need.Kcat, Need.Linux)]
    public async Task Records_of_every_codec_are_consumed_after_a_crash_and_after_a_clean_restart()
    {
        using var data = new TemporaryDirectory();
        await using var broker = new BrokerProcess($"log.dirs={data.Path}", "log.segment.bytes=1048576");
        broker.Environment["PLATFORM_PORTABLE_IO"] = "1";
        await broker.StartAsync();
        var lines = string.Concat(Enumerable.Range(0, 20_000).Select(number => $"record {number} {new string('x', 100)}\n"));
        string[] kcat = ["-b", broker.BootstrapServers, "-t", "portable"];

        foreach (var codec in Codecs)
            await ClientScript.KcatAsync(lines, [.. kcat, "-P", "-z", codec]);
        var libraries = broker.MappedFiles;
        await broker.KillAsync();
        await broker.StartAsync();
        Assert.Equal(0, await broker.TerminateAsync());
        await broker.StartAsync();

        var consumed = await ClientScript.KcatAsync(input: null, [.. kcat, "-C", "-e", "-q"]);
        Assert.Equal(string.Concat(Enumerable.Repeat(lines, Codecs.Length)).TrimEnd(), consumed.TrimEnd());
        Assert.Contains("ZstdSharp.dll", libraries, StringComparison.Ordinal);
    }
}
