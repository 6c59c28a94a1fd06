namespace Platform.Api.RestProxy.V2.Metadata;

/// <summary>Ids of the live brokers.</summary>
internal sealed record BrokerList(IReadOnlyList<int> Brokers);

/// <summary>A topic with its configs. The value of a sensitive config is null.</summary>
internal sealed record TopicDescription(
    string Name, IReadOnlyDictionary<string, string?> Configs, IReadOnlyList<PartitionDescription> Partitions);

/// <summary>A partition and its replicas.</summary>
internal sealed record PartitionDescription(int Partition, int Leader, IReadOnlyList<ReplicaDescription> Replicas);

/// <summary>A replica of a partition.</summary>
internal sealed record ReplicaDescription(int Broker, bool Leader, bool InSync);

/// <summary>The start and end offsets of a partition.</summary>
internal sealed record PartitionOffsets(long BeginningOffset, long EndOffset);
