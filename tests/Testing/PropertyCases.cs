namespace Platform.Testing;

/// <summary>How many random pairs a property test tries.</summary>
public static class PropertyCases
{
    public static int Count { get; } = int.Parse(
        Environment.GetEnvironmentVariable("COMPATIBILITY_CASES") ?? "10000",
        System.Globalization.CultureInfo.InvariantCulture);
}
