namespace Platform.Streams;

/// <summary>The key of a windowed aggregation. The end is exclusive for tumbling and hopping windows, and inclusive for sliding windows and sessions.</summary>
/// <param name="Key">The grouping key.</param>
/// <param name="Start">The start of the window, in milliseconds since 1970.</param>
/// <param name="End">The end of the window, in milliseconds since 1970.</param>
public readonly record struct Windowed<TKey>(TKey Key, long Start, long End) : IWindowedKey<Windowed<TKey>>
{
    Windowed<TKey> IWindowedKey<Windowed<TKey>>.OnlyThisWindow() => this with { End = Start };
}

internal interface IWindowedKey<TSelf>
{
    /// <summary>Stores look up a range of window starts. This is the range that contains only this window.</summary>
    TSelf OnlyThisWindow();
}
