namespace Platform.Commands;

/// <summary>The option that limits an admin command to some partitions of a topic.</summary>
internal static class PartitionNumbers
{
    public static Option<int[]> Option { get; } = new("--partition")
    {
        Description = "Partition number; may be repeated. Default: all partitions.",
    };

    /// <summary>Null if the option is absent.</summary>
    public static int[]? Of(ParseResult parsed) => parsed.GetValue(Option) is [_, ..] numbers ? numbers : null;
}
