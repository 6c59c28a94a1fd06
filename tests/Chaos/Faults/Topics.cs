namespace Platform.Chaos.Faults;

/// <summary>Topics of every scenario.</summary>
public static class Topics
{
    /// <summary>Records of idempotent producers.</summary>
    public const string Plain = "plain";
    /// <summary>Transactions.</summary>
    public const string Transactional = "transactional";
    /// <summary>What is copied.</summary>
    public const string Source = "source";
    /// <summary>Copies of it.</summary>
    public const string Copy = "copy";
    /// <summary>Thousands of partitions, in scenarios that ask for them.</summary>
    public const string Wide = "wide";
    /// <summary>Partitions of each of <see cref="All"/>.</summary>
    public const int Partitions = 3;
    /// <summary>Those that are always there.</summary>
    public static readonly IReadOnlyList<string> All = [Plain, Transactional, Source, Copy];
}
