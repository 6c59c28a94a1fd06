using Platform.Operations.Copying;

namespace Platform.Connectors.Links;

/// <summary>Finds the differences of a task that have lasted. One caller at a time may use it.</summary>
internal sealed class DifferenceAges(int lastingMs)
{
    private Dictionary<Key, long> _previous = [];
    private Dictionary<Key, long> _current = [];
    private long _nowMs;

    /// <summary>Forgets the differences that the last round has not marked.</summary>
    public void StartRound(long nowMs)
    {
        _previous = _current;
        _current = [];
        _nowMs = nowMs;
    }

    /// <param name="subject">The mirror topic or the loop that has found the differences.</param>
    /// <param name="differences">All of its current ones.</param>
    public List<Difference> Mark(string subject, IEnumerable<Difference> differences)
    {
        var marked = new List<Difference>();
        foreach (var difference in differences)
        {
            if (difference.IsExpected)
            {
                marked.Add(difference);
                continue;
            }
            // The description is not part of the key, because each retry can fail with another error.
            var key = new Key(subject, difference.Kind, difference.Resource);
            var sinceMs = _current[key] = _previous.GetValueOrDefault(key, _nowMs);
            marked.Add(difference with { IsLasting = _nowMs - sinceMs >= lastingMs });
        }
        return marked;
    }

    private readonly record struct Key(string Subject, DifferenceKind Kind, string? Resource);
}
