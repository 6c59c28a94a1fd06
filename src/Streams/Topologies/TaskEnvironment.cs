using Platform.Client.Producing;
using Platform.Streams.Operators;
using Platform.Streams.State;

namespace Platform.Streams.Topologies;

/// <summary>A serialized result.</summary>
/// <param name="Record">The record, which has no partition yet.</param>
/// <param name="WindowBytes">The length of the window at the end of the key. All windows of a key go to one partition.</param>
internal readonly record struct OutputRecord(ProducerRecord Record, int WindowBytes)
{
    /// <summary>Whether it goes to a repartition topic.</summary>
    public bool IsInternal { get; init; }
}

/// <summary>What the tasks of one worker share.</summary>
internal sealed class TaskEnvironment
{
    /// <summary>Opens the local copy of a global table's topic.</summary>
    public required Func<string, IByteStore> OpenGlobalStore { get; init; }

    public ProcessingCounters Counters { get; init; } = new();

    public bool CoalescesUpdates { get; init; }

    /// <summary>Set if tasks read their backlogs independently, so that a repartition topic is out of order.</summary>
    public Dataflow? Flow { get; init; }

    public Action<SkippedRecord>? OnSkipped { get; init; }

    /// <summary>Receives the input record of each result that its topic would reject. If it is null, such a result stops the application.</summary>
    public Action<SkippedRecord>? OnRejected { get; init; }

    /// <summary>The limits of the topics that the tasks write, as far as they are known.</summary>
    public IReadOnlyDictionary<string, TopicLimits> Limits { get; init; } = new Dictionary<string, TopicLimits>();

    public ErrorAdvice Advice { get; init; } = ErrorAdvice.ForApplications;

    /// <summary>The wall-clock time at the start of the current turn.</summary>
    public long Now { get; set; }

    /// <summary>The results that have not been sent yet.</summary>
    public List<OutputRecord> Output { get; } = [];

    /// <summary>Windowed operators skip later records, because a single one would close all windows.</summary>
    public long MaxTimestamp { get; set; } = long.MaxValue / 2;

    public void Reject(SkippedRecord cause)
    {
        if (OnRejected is null)
            throw new StreamsException($"The result of the record at offset {cause.Offset} of {cause.TopicPartition} cannot be written. {cause.Reason}");
        Counters.CountSkipped();
        OnRejected(cause);
    }
}
