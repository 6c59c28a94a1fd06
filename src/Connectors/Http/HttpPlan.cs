using System.Net.Http.Headers;

namespace Platform.Connectors.Http;

/// <summary>What happens to a record whose value is null.</summary>
internal enum OnTombstone
{
    Ignore,
    Log,
    Delete,
    Fail,
}

/// <summary>What happens to a record that the server rejects.</summary>
internal enum OnRejection
{
    Fail,
    Log,
    Ignore,
}

/// <summary>How a sink builds its requests. Confluent's and Aiven's configs both translate to it.</summary>
internal sealed record HttpPlan
{
    public const string TlsPrefix = "https.";
    public const string TemporaryStatuses = "408,429,500-";

    // A slow server must finish all requests of a poll within max.poll.interval.ms.
    private const int RequestsPerPoll = 8;

    public static readonly ConfigKey<int> BackoffMs =
        ConfigKey.Int32("retry.backoff.ms", "The backoff before the first retry. It doubles up to 30 seconds.", 3_000, min: 0);

    public required UrlTemplate Url { get; init; }

    public required HttpMethod Method { get; init; }

    public required IReadOnlyList<KeyValuePair<string, string>> Headers { get; init; }

    public required TimeSpan Timeout { get; init; }

    /// <summary>The maximum number of records in a request.</summary>
    public required int BatchSize { get; init; }

    /// <summary>The text before, between and after the records of a request.</summary>
    public (string Prefix, string Separator, string Suffix) Frame { get; init; } = ("", "", "");

    /// <summary>Whether strings and bytes are written as JSON, like all other values.</summary>
    public bool IsJson { get; init; }

    public AuthenticationHeaderValue? Authorization { get; init; }

    public OAuthClient? OAuth { get; init; }

    public OnTombstone OnTombstone { get; init; } = OnTombstone.Fail;

    public OnRejection OnRejection { get; init; }

    public Func<int, bool> IsRetried { get; init; } = ParseStatuses(TemporaryStatuses.Split(','));

    public int RecordsPerPoll => (int)Math.Min((long)BatchSize * RequestsPerPoll, int.MaxValue);

    public static RetryPolicy RetryPolicyOf(Config config, ConfigKey<int> maxRetries) =>
        RetryPolicy.Default with { MaxRetries = config.Get(maxRetries), InitialBackoff = TimeSpan.FromMilliseconds(config.Get(BackoffMs)) };

    /// <summary>Parses status codes and ranges such as <c>429</c>, <c>500-504</c> and <c>500-</c>.</summary>
    /// <exception cref="FormatException">An item has another form.</exception>
    public static Func<int, bool> ParseStatuses(IReadOnlyList<string> items)
    {
        var ranges = new List<(int First, int Last)>();
        foreach (var bounds in items.Select(item => item.Split('-', 2)))
        {
            var last = int.MaxValue;
            if (!int.TryParse(bounds[0], out var first) || (bounds[^1].Length > 0 && !int.TryParse(bounds[^1], out last)) || last < first)
                throw new FormatException("Use status codes and ranges, such as 429,500-504");
            ranges.Add((first, last));
        }
        return status => ranges.Exists(range => status >= range.First && status <= range.Last);
    }

    /// <summary>Reads the texts around records. Their white space counts, and <c>\n</c> stands for a line break.</summary>
    public static (string Prefix, string Separator, string Suffix) FrameOf(Config config, ConfigKey prefix, ConfigKey separator, ConfigKey suffix)
    {
        string TextOf(ConfigKey key) => config.Values.GetValueOrDefault(key.Name, key.Default ?? "").Replace(@"\n", "\n", StringComparison.Ordinal);
        return (TextOf(prefix), TextOf(separator), TextOf(suffix));
    }

    /// <summary>Parses headers of the form <c>Name: value</c>.</summary>
    /// <exception cref="ConfigException">A header has another form.</exception>
    public static List<KeyValuePair<string, string>> ParseHeaders(ConfigKey key, IEnumerable<string> lines)
    {
        var headers = new List<KeyValuePair<string, string>>();
        using var probe = new HttpRequestMessage { Content = new ByteArrayContent([]) };
        foreach (var line in lines)
        {
            // A line break would start another header.
            if (line.Split(':', 2, StringSplitOptions.TrimEntries) is not [var name, var value] || line.AsSpan().ContainsAnyExceptInRange(' ', '~')
                || !TryAdd(probe, name, value))
                throw new ConfigException(key.Name, $"Header {headers.Count + 1} of {key.Name} is invalid. Write 'Name: value' in printable ASCII.");
            headers.Add(new(name, value));
        }
        return headers;
    }

    /// <summary>.NET keeps the headers that describe the body apart from the others.</summary>
    public static bool TryAdd(HttpRequestMessage request, string name, string value) =>
        request.Headers.TryAddWithoutValidation(name, value) || request.Content?.Headers.TryAddWithoutValidation(name, value) == true;
}
