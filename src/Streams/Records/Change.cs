namespace Platform.Streams.Records;

/// <summary>A value that may be missing. It exists because a table's values can be value types.</summary>
internal readonly record struct Optional<T>(bool HasValue, T Value)
{
    /// <summary>Null stands for a missing value, as a tombstone does in a topic.</summary>
    public static Optional<T> Of(T value) => new(value is not null, value);

    public Optional<TResult> Select<TResult>(Func<T, TResult> map) => HasValue ? Optional<TResult>.Of(map(Value)) : default;
}

/// <summary>An update of one row of a table.</summary>
/// <param name="Old">The value that the operator last sent for the key. Only tables whose plan has old values set it.</param>
/// <param name="New">The current value, which is missing for a deletion.</param>
internal readonly record struct Change<T>(Optional<T> Old, Optional<T> New);
