using System.Collections.Concurrent;
using Platform.Protocol.Records;
using Platform.Serialization.Registry;

namespace Platform.Dashboard.Records.Decoding;

/// <summary>What is known of a schema that a record names: it is ready, or why there is none.</summary>
internal sealed record SchemaState(RegisteredCodec? Schema, string? Problem)
{
    /// <summary>For failures: from then on it may be asked for again, as a timestamp of the clock.</summary>
    public long RetryAt { get; init; } = long.MaxValue;
}

/// <summary>
/// Schemas by id, asked for once. A registry that hangs delays one record: others are shown without their schema until the pause is
/// over.
/// </summary>
internal sealed class SchemaCache(SchemaRegistryOptions options) : IDisposable
{
    private const int MaxSchemas = 1_000;

    // Binary data that begins with a zero looks as if it named a schema, each record another one.
    private const int MaxUnknown = 50;

    private static readonly TimeSpan FailureBackoff = TimeSpan.FromSeconds(15);

    // A record that is produced from the dashboard must use the version that is the latest now.
    private readonly SchemaRegistryClient _registry = new(options with { MaxRetries = 0, LatestCacheTtl = TimeSpan.Zero });
    private readonly TimeProvider _clock = options.TimeProvider;
    private readonly ConcurrentDictionary<SchemaTag, SchemaState> _states = new();
    private readonly SemaphoreSlim _oneAtATime = new(1);
    private SchemaState? _trouble;
    private int _unknown;

    /// <summary>How long a page waits for a schema and its references.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>What is known of the schema; null when the registry must be asked first.</summary>
    public SchemaState? Find(SchemaTag tag)
    {
        if (_states.TryGetValue(tag, out var state) && !IsOver(state))
            return state;
        return _trouble is { } trouble && !IsOver(trouble) ? trouble : null;
    }

    /// <summary>Asks the registry, so that <see cref="Find"/> has an answer. Failures are such an answer.</summary>
    public async Task LoadAsync(SchemaTag tag, CancellationToken cancellation)
    {
        await _oneAtATime.WaitAsync(cancellation);
        try
        {
            if (Find(tag) is not null)
                return;
            if (_states.Count >= MaxSchemas)
                _states.Clear();
            _states[tag] = await AskAsync(tag, cancellation);
        }
        finally
        {
            _oneAtATime.Release();
        }
    }

    /// <summary>The schema that a writer chose: by id, or the latest of a subject.</summary>
    /// <exception cref="RegistryException">It cannot be had.</exception>
    public Task<RegisteredCodec> ChooseAsync(string? subject, int? id, CancellationToken cancellation) => WithPatienceAsync(
        timeout => id is null ? _registry.GetCodecAsync(subject ?? "", null, timeout) : _registry.GetCodecAsync(new SchemaTag(id, null), null, timeout),
        cancellation);

    public void Dispose() => _registry.Dispose();

    private async Task<SchemaState> AskAsync(SchemaTag tag, CancellationToken cancellation)
    {
        try
        {
            var schema = await WithPatienceAsync(timeout => _registry.GetCodecAsync(tag, null, timeout), cancellation);
            _unknown = 0;
            return new SchemaState(schema, null);
        }
        catch (RegistryException error)
        {
            var failed = new SchemaState(null, error.Message) { RetryAt = _clock.GetTimestamp() + Ticks(FailureBackoff) };
            if (!error.IsNotFound || ++_unknown >= MaxUnknown)
                (_trouble, _unknown) = (failed, 0);
            return failed;
        }
    }

    private async Task<T> WithPatienceAsync<T>(Func<CancellationToken, ValueTask<T>> ask, CancellationToken cancellation)
    {
        using var patience = new CancellationTokenSource(Timeout, _clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, cancellation);
        try
        {
            return await ask(either.Token);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new RegistryException($"the schema registry did not respond within {Timeout.TotalSeconds:0.#} seconds");
        }
    }

    private bool IsOver(SchemaState state) => state.Schema is null && _clock.GetTimestamp() >= state.RetryAt;

    private long Ticks(TimeSpan time) => (long)(time.TotalSeconds * _clock.TimestampFrequency);
}
