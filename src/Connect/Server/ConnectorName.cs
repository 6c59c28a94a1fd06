using Platform.Api.Http;

namespace Platform.Connect.Server;

/// <summary>The name of a connector in a path. It may contain slashes and percent signs.</summary>
internal readonly record struct ConnectorName(string Value)
{
    public static bool TryParse(string? segment, out ConnectorName name)
    {
        name = new ConnectorName(PathSegment.Decode(segment ?? ""));
        return true;
    }
}
