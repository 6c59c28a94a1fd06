using System.Collections.Concurrent;
using Platform.Sql.Types;

namespace Platform.Sql.Values;

/// <summary>Caches what is compiled from a text, such as a pattern. Rows can supply the texts, so the cache is emptied when it is full.</summary>
internal sealed class BoundedCache<T>(Func<string, T> create)
{
    private const int Capacity = 1000;
    private const int MaxKeyLength = 10_000;

    private readonly ConcurrentDictionary<string, T> _entries = new(StringComparer.Ordinal);

    public T Get(string key)
    {
        if (_entries.TryGetValue(key, out var cached))
            return cached;
        if (key.Length > MaxKeyLength)
            throw new EvaluationException($"The pattern {EvaluationLimits.Quote(key)} is longer than the limit of {MaxKeyLength} characters.");
        var created = create(key);
        if (_entries.Count >= Capacity)
            _entries.Clear();
        _entries[key] = created;
        return created;
    }
}
