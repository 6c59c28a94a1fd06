using Platform.Api.Http;

namespace Platform.Api.RestProxy.V2.Consumers;

/// <summary>What a reader may have of records besides what the reference product shows.</summary>
[Flags]
internal enum ExtraFields
{
    None = 0,
    Headers = 1,
    Timestamp = 2,
}

/// <summary>
/// Reads which fields are wanted: fields=headers,timestamp in the query, or as a parameter of the media type that is
/// accepted, so that a client that cannot change its addresses can ask for them.
/// </summary>
internal static class ExtraFieldNames
{
    private const string Parameter = "fields=";

    /// <exception cref="ProblemException">422 for an unknown field.</exception>
    public static ExtraFields Of(string? query, string? accept)
    {
        var wanted = ExtraFields.None;
        foreach (var name in (query ?? Named(accept)).Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            wanted |= name switch
            {
                "headers" => ExtraFields.Headers,
                "timestamp" => ExtraFields.Timestamp,
                _ => throw ProblemException.Invalid($"fields '{name}': the allowed values are headers and timestamp."),
            };
        }
        return wanted;
    }

    private static string Named(string? accept)
    {
        var at = accept?.IndexOf(Parameter, StringComparison.OrdinalIgnoreCase) ?? -1;
        if (at < 0)
            return "";
        var rest = accept![(at + Parameter.Length)..];
        // A list in a parameter stands in quotes, or a comma would begin another media type.
        return rest.StartsWith('"') ? rest[1..].Split('"')[0] : rest.Split([',', ';'])[0];
    }
}
