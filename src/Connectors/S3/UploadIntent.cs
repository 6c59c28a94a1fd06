namespace Platform.Connectors.S3;

/// <summary>The metadata of a committed offset at which an upload has begun. With it, every task produces the same objects.</summary>
/// <param name="End">The offset after the last record of the upload.</param>
/// <param name="WallclockMs">The clock time in the names of the objects.</param>
internal readonly record struct UploadIntent(long End, long WallclockMs)
{
    private const string Tag = "s3-upload";

    public static UploadIntent? Parse(string? metadata) => metadata?.Split(':') is [Tag, var end, var time]
        && long.TryParse(end, CultureInfo.InvariantCulture, out var offset) && long.TryParse(time, CultureInfo.InvariantCulture, out var wallclockMs)
        ? new(offset, wallclockMs)
        : null;

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Tag}:{End}:{WallclockMs}");
}
