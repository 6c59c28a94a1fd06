namespace Platform.Serialization.Languages;

/// <summary>Bounds of what is compared as tables.</summary>
internal static class LogicalLimits
{
    /// <summary>Columns within columns.</summary>
    public const int MaxDepth = 100;

    /// <summary>Pairs of types that one comparison looks at; types that refer to each other can pair up in millions.</summary>
    public const int MaxPairs = 100_000;
}
