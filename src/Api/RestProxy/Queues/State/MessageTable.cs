using System.Runtime.InteropServices;

namespace Platform.Api.RestProxy.Queues.State;

/// <summary>
/// The unfinished messages of a queue, in the order of their ids. They are in small pages, so that a message needs no
/// object or index entry of its own. No result depends on the page boundaries, which differ between proxies.
/// </summary>
internal sealed class MessageTable
{
    private const int PageSize = 256;

    // No page is empty.
    private readonly List<Page> _pages = [];

    public int Count { get; private set; }

    public IEnumerable<QueueMessage> All => _pages.SelectMany(static page => page.Messages);

    /// <summary>The earliest due time, or <see cref="long.MaxValue"/>.</summary>
    public long NextDueMs => _pages.Count == 0 ? long.MaxValue : _pages.Min(static page => page.NextDueMs);

    public IEnumerable<QueueMessage> DueAt(long nowMs) => _pages
        .Where(page => page.NextDueMs <= nowMs)
        .SelectMany(static page => page.Messages)
        .Where(message => message.DueMs <= nowMs);

    public void Add(in QueueMessage message)
    {
        if (_pages.Count > 0)
            ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(message.Id, _pages[^1].Messages[^1].Id);
        if (_pages.Count == 0 || _pages[^1].Messages.Count == PageSize)
            _pages.Add(new Page());
        _pages[^1].Edit().Add(message);
        Count++;
    }

    public QueueMessage? Find(long id) => Locate(id) is var (page, index) ? _pages[page].Messages[index] : null;

    public void Replace(in QueueMessage message)
    {
        var (page, index) = Locate(message.Id) ?? throw new KeyNotFoundException($"message {message.Id}");
        _pages[page].Edit()[index] = message;
    }

    public void Remove(long id)
    {
        var (page, index) = Locate(id) ?? throw new KeyNotFoundException($"message {id}");
        var messages = _pages[page].Edit();
        messages.RemoveAt(index);
        Count--;
        // Otherwise a few delayed messages would keep the memory of all their finished neighbors.
        if (page > 0 && _pages[page - 1].Messages.Count + messages.Count <= PageSize / 2)
        {
            _pages[page - 1].Edit().AddRange(messages);
            messages.Clear();
        }
        if (messages.Count == 0)
            _pages.RemoveAt(page);
    }

    private (int Page, int Index)? Locate(long id)
    {
        var key = new IdKey(id);
        var page = CollectionsMarshal.AsSpan(_pages).BinarySearch(key);
        if (page < 0)
            return null;
        var index = CollectionsMarshal.AsSpan(_pages[page].Messages).BinarySearch(key);
        return index < 0 ? null : (page, index);
    }

    private sealed class Page
    {
        private long? _nextDueMs;

        public List<QueueMessage> Messages { get; } = [];

        public long NextDueMs => _nextDueMs ??= Messages.Min(static message => message.DueMs);

        public List<QueueMessage> Edit()
        {
            _nextDueMs = null;
            return Messages;
        }
    }

    private readonly struct IdKey(long id) : IComparable<Page>, IComparable<QueueMessage>
    {
        public int CompareTo(QueueMessage other) => id.CompareTo(other.Id);

        public int CompareTo(Page? other) => id.CompareTo(Math.Clamp(id, other!.Messages[0].Id, other.Messages[^1].Id));
    }
}
