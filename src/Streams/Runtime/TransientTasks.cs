using Platform.Client.Producing;
using Platform.Streams.Records;
using Platform.Streams.Storage;
using Platform.Streams.Topologies;

namespace Platform.Streams.Runtime;

/// <summary>
/// The tasks of a <see cref="TransientRun"/>. With a <paramref name="layout"/>, they are those of an application, and
/// each record for a repartition topic goes directly to the task of its key. Without one, each subtopology is one task.
/// </summary>
internal sealed class TransientTasks(
    TopologyPlan plan, TaskEnvironment environment, StateDirectory directory, TopicLayout? layout)
{
    private readonly Dictionary<(Subtopology, int), TaskGraph> _graphs = [];
    private readonly Dictionary<TopicPartition, InputPartition> _repartitioned = [];
    private readonly Queue<OutputRecord> _pending = new();

    public long CachedBytes => _graphs.Values.Sum(static graph => graph.CachedBytes);

    public TaskGraph GraphOf(TopicPartition partition)
    {
        var subtopology = plan.Subtopologies.First(part => part.Sources.Any(source => source.Name == partition.Topic));
        var number = layout is null ? 0 : partition.Partition;
        if (_graphs.TryGetValue((subtopology, number), out var graph))
            return graph;
        return _graphs[(subtopology, number)] = new TaskGraph(
            subtopology, environment, name => directory.OpenTransientStore(plan.ApplicationId, $"{name}/{number}"));
    }

    /// <summary>Processes the records that tasks have sent to each other. Returns false if there were none.</summary>
    public bool Settle()
    {
        if (environment.Output.Count == 0)
            return false;
        while (true)
        {
            foreach (var output in environment.Output)
                _pending.Enqueue(output);
            environment.Output.Clear();
            if (!_pending.TryDequeue(out var next))
                return true;
            Deliver(next.Record, next.WindowBytes);
        }
    }

    /// <summary>Sends the coalesced updates, writes all stores, and shrinks the caches.</summary>
    public void Commit(long cacheBytes)
    {
        do
        {
            foreach (var state in _graphs.Values.SelectMany(static graph => graph.States))
                state.Store.Apply(state.Flush());
        }
        while (Settle());
        TaskGraph.Trim(_graphs.Values, cacheBytes);
    }

    private void Deliver(ProducerRecord record, int windowBytes)
    {
        var number = 0;
        if (layout is not null && record.Key is { } key)
            number = Murmur2.Partition(key.Span[..^windowBytes], layout.PartitionsOf(record.Topic));
        var partition = new TopicPartition(record.Topic, number);
        if (!_repartitioned.TryGetValue(partition, out var input))
            input = _repartitioned[partition] = new InputPartition(partition, GraphOf(partition));
        input.Add(new RawRecord(partition, 0, record.Timestamp!.Value, record.Key, record.Value, record.Headers));
        input.ProcessNext();
    }
}
