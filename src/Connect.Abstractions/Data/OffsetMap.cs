namespace Platform.Connect;

/// <summary>A source partition or a source offset: named strings, numbers and booleans. The order of the entries does not affect equality.</summary>
public sealed class OffsetMap : IEquatable<OffsetMap>
{
    private readonly (string Name, Value Value)[] _entries;
    private readonly OffsetMap? _base;

    /// <summary>Creates a map. The array is not copied.</summary>
    public OffsetMap(params (string Name, Value Value)[] entries) => _entries = entries;

    /// <summary>Adds entries with new names to a map. Few offsets are ever read, so nothing is copied yet.</summary>
    internal OffsetMap(OffsetMap shared, (string Name, Value Value)[] entries)
        : this(entries) => _base = shared;

    /// <summary>The entries.</summary>
    public IReadOnlyList<(string Name, Value Value)> Entries => All;

    private (string Name, Value Value)[] All => _base is null ? _entries : field ??= [.. _base.All, .. _entries];

    /// <summary>Gets an entry, or <see cref="Value.Absent"/>.</summary>
    public Value this[string name]
    {
        get
        {
            foreach (var entry in All)
            {
                if (entry.Name == name)
                    return entry.Value;
            }
            return Value.Absent;
        }
    }

    /// <inheritdoc/>
    public bool Equals(OffsetMap? other)
    {
        if (ReferenceEquals(this, other))
            return true;
        if (other is null || other.All.Length != All.Length)
            return false;
        foreach (var (name, value) in All)
        {
            if (other[name] != value)
                return false;
        }
        return true;
    }

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as OffsetMap);

    /// <inheritdoc/>
    public override int GetHashCode()
    {
        var sum = 0;
        foreach (var entry in All)
            sum += entry.GetHashCode();
        return sum;
    }

    /// <inheritdoc/>
    public override string ToString() => $"{{{string.Join(", ", All.Select(entry => $"{entry.Name}={entry.Value}"))}}}";
}
