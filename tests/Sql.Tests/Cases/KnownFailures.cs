namespace Platform.Sql.Tests.Cases;

/// <summary>The applicable published cases that fail, by file and name, with the reason.</summary>
internal static class KnownFailures
{
    public static IReadOnlyDictionary<string, string> Reasons { get; } = new Dictionary<string, string>
    {
    };
}
