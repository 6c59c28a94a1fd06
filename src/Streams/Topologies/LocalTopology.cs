using Platform.Client.Producing;
using Platform.Streams.Records;
using Platform.Streams.State;

namespace Platform.Streams.Topologies;

/// <summary>Runs a whole topology as one task. Records for topics that the topology reads, such as repartition topics, stay in memory.</summary>
internal sealed class LocalTopology
{
    private readonly TaskEnvironment _environment;
    private readonly Action<ProducerRecord> _send;
    private readonly Dictionary<string, InputPartition> _inputs = [];
    private readonly HashSet<string> _internalTopics;
    private readonly Queue<RawRecord> _loopback = new();

    /// <param name="plan">The topology.</param>
    /// <param name="environment">The settings and counters.</param>
    /// <param name="openStore">Opens a store by its name.</param>
    /// <param name="send">Receives each record for a topic that is not internal.</param>
    public LocalTopology(TopologyPlan plan, TaskEnvironment environment, Func<string, IByteStore> openStore, Action<ProducerRecord> send)
    {
        _environment = environment;
        _send = send;
        Graphs = [.. plan.Subtopologies.Select(subtopology => new TaskGraph(subtopology, environment, openStore))];
        _internalTopics = [.. plan.Subtopologies.SelectMany(static part => part.Sinks).Where(static sink => sink.IsInternal).Select(static sink => sink.Name)];
        foreach (var graph in Graphs)
        {
            foreach (var source in graph.Subtopology.Sources)
                _inputs.Add(source.Name, new InputPartition(new TopicPartition(source.Name, 0), graph));
        }
    }

    public IReadOnlyList<TaskGraph> Graphs { get; }

    public bool HasState => Graphs.Any(static graph => graph.States.Count > 0);

    public bool Reads(string topic) => _inputs.ContainsKey(topic);

    /// <summary>Processes a record and everything that it causes.</summary>
    public void Process(in RawRecord record)
    {
        _loopback.Enqueue(record);
        Settle();
    }

    /// <summary>Delivers the results so far, and processes those that the topology reads itself. Returns false if there were none of these.</summary>
    public bool Settle()
    {
        var hasProcessed = false;
        for (Route(); _loopback.TryDequeue(out var record); Route())
        {
            var input = _inputs[record.TopicPartition.Topic];
            input.Add(record);
            input.ProcessNext();
            hasProcessed = true;
        }
        return hasProcessed;
    }

    /// <summary>Sends the coalesced updates and writes all stores.</summary>
    public void Commit()
    {
        do
        {
            foreach (var state in Graphs.SelectMany(static graph => graph.States))
                state.Store.Apply(state.Flush());
        }
        while (Settle());
    }

    private void Route()
    {
        foreach (var (record, _) in _environment.Output)
        {
            if (Reads(record.Topic))
                _loopback.Enqueue(new(new TopicPartition(record.Topic, 0), 0, record.Timestamp!.Value, record.Key, record.Value, record.Headers));
            if (!_internalTopics.Contains(record.Topic))
                _send(record);
        }
        _environment.Output.Clear();
    }
}
