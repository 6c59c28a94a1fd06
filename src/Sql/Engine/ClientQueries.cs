using System.Collections.Concurrent;

namespace Platform.Sql.Engine;

/// <summary>The push queries and other long reads that run on this server for a client.</summary>
internal sealed class ClientQueries(int limit, CancellationToken shutdown)
{
    private readonly ConcurrentDictionary<string, Entry> _entries = new();

    public bool IsShuttingDown => shutdown.IsCancellationRequested;

    public IEnumerable<Entry> VisibleTo(SqlCaller caller) => _entries.Values.Where(entry => entry.Owner == caller.Name);

    public Entry Add(string name, string text, SqlCaller caller, CancellationToken aborted)
    {
        lock (_entries)
        {
            if (_entries.Count >= limit)
                throw new SqlServiceException(
                    SqlErrorCodes.TooManyQueries, $"This server already runs {limit} queries for clients. Close one, or raise ksql.max.push.queries.");
            var id = $"transient_{name}_{Random.Shared.NextInt64()}";
            return _entries[id] = new Entry(this, id, text, caller.Name, CancellationTokenSource.CreateLinkedTokenSource(aborted, shutdown));
        }
    }

    /// <summary>Ends a query of the same caller. Returns false if there is none with this id.</summary>
    public bool TryClose(string id, SqlCaller caller)
    {
        lock (_entries)
        {
            // The parser converts an unquoted id to upper case.
            var entry = VisibleTo(caller).FirstOrDefault(entry => entry.Id.Equals(id, StringComparison.OrdinalIgnoreCase));
            _ = entry?.Closing.CancelAsync();
            return entry is not null;
        }
    }

    internal sealed record Entry(ClientQueries Registry, string Id, string Text, string? Owner, CancellationTokenSource Closing) : IDisposable
    {
        public void Dispose()
        {
            lock (Registry._entries)
            {
                Registry._entries.TryRemove(Id, out _);
                Closing.Dispose();
            }
        }
    }
}
