using System.Security.Cryptography;
using System.Text.RegularExpressions;

namespace Platform.Backup.Format;

/// <summary>The names of the files at a destination.</summary>
internal static partial class BackupLayout
{
    public const string Manifests = "manifests";
    public const string Records = "records";

    /// <summary>The manifest of an interrupted run, from which the next run continues.</summary>
    public const string Checkpoint = "checkpoint.json";

    public static string Manifest(int number) => $"{Manifests}/{number:D6}.json";

    /// <summary>The random part keeps a repeated run from replacing a file that its checkpoint refers to.</summary>
    public static string NewRecordFile(int number, TopicPartition partition, long firstOffset) =>
        $"{Records}/{number:D6}/{partition.Topic}/{partition.Partition}-{firstOffset:D20}-{RandomNumberGenerator.GetHexString(8, lowercase: true)}.batches";

    /// <summary>The number of the backup, or null if the file is not a manifest.</summary>
    public static int? BackupOfManifest(string name) => NumberIn(ManifestName().Match(name));

    /// <summary>The number of the backup that wrote the file, or null if it is not a record file.</summary>
    public static int? BackupOfRecordFile(string name) => NumberIn(RecordFileName().Match(name));

    private static int? NumberIn(Match match) => match.Success ? int.Parse(match.Groups[1].ValueSpan, CultureInfo.InvariantCulture) : null;

    [GeneratedRegex(@"^manifests/([0-9]{6,9})\.json\z")]
    private static partial Regex ManifestName();

    [GeneratedRegex(@"^records/([0-9]{6,9})/(?!\.\.?/)[A-Za-z0-9._-]+/[0-9]+-[0-9]{20}-[0-9a-f]{8}\.batches(\.partial)?\z")]
    private static partial Regex RecordFileName();
}
