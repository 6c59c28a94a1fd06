using System.Security.Cryptography;
using Microsoft.Extensions.Primitives;
using Platform.Api.Http;

namespace Platform.Api.SchemaRegistry;

/// <summary>Entity tags: what a client has, and what it expects to be there.</summary>
internal static class EntityTags
{
    private const int HashBytes = 16;

    public static string OfVersion(int version) => string.Create(CultureInfo.InvariantCulture, $"\"{version}\"");

    /// <summary>Names a version as it was answered: deleted for good and registered again, it is another one.</summary>
    public static string OfVersion(int version, ReadOnlySpan<byte> answer) =>
        string.Create(CultureInfo.InvariantCulture, $"\"{version}-{Hash(answer)}\"");

    /// <summary>The same for the same bytes only, so that a client never keeps what has changed.</summary>
    public static string OfAnswer(ReadOnlySpan<byte> answer) => $"\"{Hash(answer)}\"";

    /// <summary>The version that If-Match names, alone or with the hash of its answer; null without one.</summary>
    public static int? ExpectedVersion(StringValues ifMatch)
    {
        if (ifMatch.Count == 0 || ifMatch[0] is not { Length: > 0 } tag)
            return null;
        return int.TryParse(tag.Trim('"').Split('-')[0], NumberStyles.None, CultureInfo.InvariantCulture, out var version)
            ? version : throw new ProblemException(StatusCodes.Status400BadRequest,
                $"If-Match must be a version number in quotes, such as \"3\", not {tag}");
    }

    /// <summary>True when If-None-Match holds the tag, so that the client has what it asks for.</summary>
    public static bool IsKnown(StringValues ifNoneMatch, string tag)
    {
        foreach (var line in ifNoneMatch)
        {
            foreach (var part in (line ?? "").Split(',', StringSplitOptions.TrimEntries))
            {
                if (part == "*" || part == tag || part == $"W/{tag}")
                    return true;
            }
        }
        return false;
    }

    private static string Hash(ReadOnlySpan<byte> answer) =>
        Convert.ToHexStringLower(SHA256.HashData(answer).AsSpan(0, HashBytes));
}
