namespace Platform.Api.Http;

/// <summary>Names in paths. Everything is decoded but slashes, which would change the path, and percent signs, which may stand before "2F".</summary>
internal static class PathSegment
{
    /// <summary>The name as the client meant it.</summary>
    public static string Decode(string segment) =>
        segment.Contains('%', StringComparison.Ordinal)
            ? segment.Replace("%2F", "/", StringComparison.OrdinalIgnoreCase).Replace("%25", "%", StringComparison.Ordinal) : segment;
}
