using Platform.Protocol;

namespace Platform.Connectors.S3;

/// <summary>The connector and the topic that an object belongs to. Only they may replace it.</summary>
internal sealed record ObjectOwner(string Connector, Uuid TopicId, ConfigKey PrefixKey)
{
    public const string Header = "x-amz-meta-connect-owner";

    /// <summary>Whether the upload repeats one of a release whose objects have no owner.</summary>
    public bool ReplacesUnowned { get; init; }

    /// <summary>Returns the other connectors that may write a key now.</summary>
    public required Func<string, List<string>> RivalsFor { get; init; }

    /// <summary>The value of the <see cref="Header"/>.</summary>
    public string Id => $"{TopicId}/{Uri.EscapeDataString(Connector)}";

    public bool MayReplace(string? id) => id is null ? ReplacesUnowned : id == Id;

    public ConnectException Conflict(string url, string? id)
    {
        var origin = id?.Split('/') is [_, var name] ? Uri.UnescapeDataString(name) : null;
        var cause = origin switch
        {
            null => "has other content, and its origin is unknown",
            _ when origin == Connector => "has records of an earlier topic with the same name",
            _ => $"belongs to the connector {origin}",
        };
        return new($"The sink does not overwrite {url}, because that object {cause}. "
            + $"Set {PrefixKey.Name} to another value, or move the existing objects and restart the task.");
    }
}
