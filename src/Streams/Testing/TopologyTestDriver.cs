using Platform.Client.Producing;
using Platform.Streams.Operators;
using Platform.Streams.Records;
using Platform.Streams.State;
using Platform.Streams.Topologies;

namespace Platform.Streams;

/// <summary>Runs a topology without a broker, as one task. Each record passes through all steps before <c>Write</c> returns.</summary>
public sealed class TopologyTestDriver
{
    private readonly Topology _topology;
    private readonly bool _isCaching;
    private readonly ProcessingCounters _counters = new();
    private readonly Dictionary<string, MemoryByteStore> _stores = [];
    private readonly Dictionary<string, MemoryByteStore> _globalStores = [];
    private readonly Dictionary<string, long> _offsets = [];
    private readonly List<SkippedRecord> _skipped = [];
    private readonly List<ProducerRecord> _uncommitted = [];
    private readonly List<ProducerRecord> _output = [];
    private LocalTopology _task;
    private long _wallClock;

    /// <summary>Starts the topology with empty state. The wall clock starts at 1970.</summary>
    /// <param name="topology">The topology.</param>
    /// <param name="isCaching">False commits after each record, so every update is visible. True coalesces updates until <see cref="Commit"/>.</param>
    public TopologyTestDriver(Topology topology, bool isCaching = false)
    {
        _topology = topology;
        _isCaching = isCaching;
        _task = Start();
    }

    /// <summary>The input records that could not be deserialized or had an invalid timestamp.</summary>
    public IReadOnlyList<SkippedRecord> Skipped => _skipped;

    /// <summary>The number of records that arrived after one of their windows had closed.</summary>
    public long LateRecords => _counters.Late;

    /// <summary>The number of entries in all stores.</summary>
    internal int StoredEntries => _stores.Values.Sum(static store => store.Count);

    /// <summary>Processes a record, serialized with the topology's serdes of its types.</summary>
    public void Write<TKey, TValue>(string topic, TKey key, TValue value, long timestamp = 0) => Write(new ProducerRecord(
        topic,
        Codec<TValue>.Of(_topology.SerdeOf<TValue>(), topic, isKey: false).WriteOrNull(value),
        Codec<TKey>.Of(_topology.SerdeOf<TKey>(), topic, isKey: true).WriteOrNull(key))
    { Timestamp = timestamp });

    /// <summary>Processes a serialized record.</summary>
    public void Write(ProducerRecord record)
    {
        var isGlobal = _topology.Plan.GlobalTopics.Contains(record.Topic);
        if (isGlobal && record.Key is { } key)
            Open(_globalStores, record.Topic).Apply([new(key.ToArray(), record.Value?.ToArray())]);
        if (!isGlobal && !_task.Reads(record.Topic))
            throw new ArgumentException($"The topology does not read the topic {record.Topic}.", nameof(record));
        if (!_task.Reads(record.Topic))
            return;
        var offset = _offsets[record.Topic] = _offsets.GetValueOrDefault(record.Topic, -1) + 1;
        _task.Process(
            new RawRecord(new TopicPartition(record.Topic, record.Partition ?? 0), offset, record.Timestamp ?? 0, record.Key, record.Value, record.Headers));
        if (!_isCaching)
            Commit();
    }

    /// <summary>Takes the committed records of an output topic that have not been read yet.</summary>
    public IReadOnlyList<StreamRecord<TKey, TValue>> Read<TKey, TValue>(string topic, ISerde<TKey>? keySerde = null, ISerde<TValue>? valueSerde = null)
    {
        var keys = Codec<TKey>.Of(keySerde ?? _topology.SerdeOf<TKey>(), topic, isKey: true);
        var values = Codec<TValue>.Of(valueSerde ?? _topology.SerdeOf<TValue>(), topic, isKey: false);
        var records = new List<StreamRecord<TKey, TValue>>();
        foreach (var record in ReadSerialized(topic))
        {
            var key = record.Key is null ? default! : keys.Read(record.Key);
            records.Add(record.Value is null
                ? StreamRecord<TKey, TValue>.Tombstone(key, record.Timestamp!.Value, record.Headers)
                : new(key, values.Read(record.Value), record.Timestamp!.Value) { Headers = record.Headers });
        }
        return records;
    }

    /// <summary>Takes the committed records of an output topic that have not been read yet, without deserializing them.</summary>
    public IReadOnlyList<ProducerRecord> ReadSerialized(string topic)
    {
        var records = _output.FindAll(record => record.Topic == topic);
        _output.RemoveAll(record => record.Topic == topic);
        return records;
    }

    /// <summary>Reads the committed rows of a store.</summary>
    public StoreView<TKey, TValue> Query<TKey, TValue>(StateStore<TKey, TValue> store) => new(store, () => [Open(_stores, store.Name)]);

    /// <summary>Advances the wall clock, which fires the timers of custom processors.</summary>
    public void AdvanceWallClock(TimeSpan duration)
    {
        _wallClock += (long)duration.TotalMilliseconds;
        foreach (var graph in _task.Graphs)
            graph.AdvanceWallClock(_wallClock);
        _task.Settle();
        if (!_isCaching)
            Commit();
    }

    /// <summary>Sends the coalesced updates, and makes the results and the state visible.</summary>
    public void Commit()
    {
        _task.Commit();
        _output.AddRange(_uncommitted);
        _uncommitted.Clear();
        // Reading the state back reveals a serde that loses data, which would otherwise show only after a restart.
        if (!_isCaching)
            Evict(all: true);
    }

    /// <summary>Simulates a crash with exactly-once processing: all state and results since the last commit are lost.</summary>
    public void Restart()
    {
        _uncommitted.Clear();
        _task = Start();
    }

    /// <summary>Drops cached rows, as a full cache does. Call it only after a commit.</summary>
    internal void Evict(bool all)
    {
        foreach (var state in _task.Graphs.SelectMany(static graph => graph.States))
            state.Evict(all);
    }

    private static MemoryByteStore Open(Dictionary<string, MemoryByteStore> stores, string name) =>
        stores.TryGetValue(name, out var store) ? store : stores[name] = new MemoryByteStore();

    private LocalTopology Start()
    {
        var environment = new TaskEnvironment
        {
            OpenGlobalStore = topic => Open(_globalStores, topic),
            Counters = _counters,
            CoalescesUpdates = _isCaching,
            OnSkipped = _skipped.Add,
        };
        var task = new LocalTopology(_topology.Plan, environment, name => Open(_stores, name), _uncommitted.Add);
        foreach (var graph in task.Graphs)
            graph.AdvanceWallClock(_wallClock);
        return task;
    }
}
