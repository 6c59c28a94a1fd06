using Platform.Client.Network;
using Platform.Cluster.Controller;

namespace Platform.Broker.Quorum;

/// <summary>What a <see cref="ControllerLoop"/> is made of.</summary>
internal sealed record ControllerLoopOptions
{
    /// <summary>The quorum.</summary>
    public required RaftDriverOptions Raft { get; init; }

    /// <summary>Settings of the node.</summary>
    public required BrokerConfig Config { get; init; }

    /// <summary>True if the node is both a broker and a controller.</summary>
    public bool IsCombined { get; init; }

    /// <summary>Chooses brokers for new partitions.</summary>
    public required IReplicaPlacer Placer { get; init; }

    /// <summary>Makes ids of topics.</summary>
    public required Func<Uuid> NewTopicId { get; init; }

    /// <summary>What the node was formatted to begin a new cluster with; nothing for the newest levels.</summary>
    public Func<IReadOnlyList<IMetadataRecord>> FormattedWith { get; init; } = static () => [];

    /// <summary>Opens a plain connection to a broker's port, to detect a crash. Null disables the detection.</summary>
    public Func<BrokerEndpoint, CancellationToken, Task<IBrokerTransport>>? ConnectToBroker { get; init; }

    /// <summary>The log of the process.</summary>
    public required ILogger Logger { get; init; }

    /// <summary>Called once when the quorum or the replay of the metadata had to stop: the node must go down.</summary>
    public required Action<Exception> OnFatal { get; init; }
}
