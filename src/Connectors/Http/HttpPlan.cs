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

/// <summary>The OAuth client whose token authenticates the requests.</summary>
internal sealed record OAuthClient(Uri TokenUrl, string Id, string Secret, string? Scope);

/// <summary>How a sink builds its requests. Confluent's and Aiven's configs both translate to it.</summary>
internal sealed record HttpPlan
{
    public const string TlsPrefix = "https.";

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

    public Func<int, bool> IsRetried { get; init; } = status => status is 408 or 429 or >= 500;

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
