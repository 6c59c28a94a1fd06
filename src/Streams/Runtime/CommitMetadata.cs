using System.Globalization;
using System.IO.Hashing;
using System.Text;

namespace Platform.Streams.Runtime;

/// <summary>
/// The metadata of a task's committed offsets: how many records each changelog had. It exposes a changelog that was deleted and created again,
/// which would otherwise look like empty state. Each entry is the CRC of the topic's name and an offset.
/// </summary>
internal static class CommitMetadata
{
    private const string Prefix = "changelogs:";

    public static string Of(IEnumerable<Changelog> changelogs) =>
        Prefix + string.Join(',', changelogs.Select(static changelog => $"{NameOf(changelog)}{changelog.WrittenUpTo}"));

    public static long EndOffsetOf(Changelog changelog, string? metadata)
    {
        if (metadata?.StartsWith(Prefix, StringComparison.Ordinal) != true)
            return 0;
        var name = NameOf(changelog);
        var entry = Array.Find(metadata[Prefix.Length..].Split(','), entry => entry.StartsWith(name, StringComparison.Ordinal));
        return long.TryParse(entry?[name.Length..], CultureInfo.InvariantCulture, out var offset) ? offset : 0;
    }

    private static string NameOf(Changelog changelog) => $"{Crc32.HashToUInt32(Encoding.UTF8.GetBytes(changelog.Partition.Topic)):x8}=";
}
