namespace Platform.Api.Tests.EndToEnd;

/// <summary>One connection of a browser's EventSource.</summary>
internal sealed class EventSource(HttpResponseMessage response, StreamReader reader) : IDisposable
{
    public int Status => (int)response.StatusCode;

    /// <summary>The latest id, also that of an event without data.</summary>
    public string? LastEventId { get; private set; }

    public static async Task<EventSource> OpenAsync(HttpClient client, string path, string? lastEventId = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        request.Headers.TryAddWithoutValidation("Accept", "text/event-stream");
        if (lastEventId is not null)
            request.Headers.TryAddWithoutValidation("Last-Event-ID", lastEventId);
        var response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        var source = new EventSource(response, new StreamReader(await response.Content.ReadAsStreamAsync()));
        if (response.IsSuccessStatusCode)
            Assert.Equal("", await source.ReadBlockAsync());
        return source;
    }

    /// <summary>The data of the next event, or null if the stream has ended.</summary>
    public async Task<JsonElement?> ReadAsync()
    {
        while (await ReadBlockAsync() is { } data)
        {
            if (data.Length > 0)
                return JsonElement.Parse(data);
        }
        return null;
    }

    /// <summary>The values of the next records, which must be numbers.</summary>
    public async Task<List<int>> ReadNumbersAsync(int count)
    {
        var numbers = new List<int>();
        while (numbers.Count < count)
            numbers.Add((await ReadAsync())!.Value.GetProperty("value").GetProperty("data").GetInt32());
        return numbers;
    }

    public void Dispose()
    {
        reader.Dispose();
        response.Dispose();
    }

    private async Task<string?> ReadBlockAsync()
    {
        using var timeout = new CancellationTokenSource(Eventually.Timeout);
        var data = "";
        while (await reader.ReadLineAsync(timeout.Token) is { } line)
        {
            if (line.Length == 0)
                return data;
            if (line.StartsWith("id: ", StringComparison.Ordinal))
                LastEventId = line["id: ".Length..];
            if (line.StartsWith("data: ", StringComparison.Ordinal))
                data = line["data: ".Length..];
        }
        return null;
    }
}
