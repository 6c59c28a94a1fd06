using Platform.Client.Admin;
using Platform.Connect.Configuration;

namespace Platform.Connect.Storage;

/// <summary>Creates the topics that the worker and its tasks need.</summary>
internal static class Topics
{
    public static async Task<bool> ExistsAsync(AdminClient admin, string topic, CancellationToken cancellation)
    {
        var error = (await admin.DescribeTopicsAsync([topic], cancellation))[0].Error;
        if (error == ErrorCode.TopicAuthorizationFailed)
            throw AccessDenial.Explain(new KafkaException(error), admin.Cluster.Options, $"Describe on the topic '{topic}'");
        return error != ErrorCode.UnknownTopicOrPartition;
    }

    /// <summary>Reads a replication factor. Kafka's default of 3 would fail on a smaller cluster, so only an explicit value may exceed it.</summary>
    public static async Task<short> ReplicationFactorAsync(AdminClient admin, Config config, ConfigKey<int> key, CancellationToken cancellation)
    {
        if (config.IsSet(key))
            return (short)config.Get(key);
        var cluster = await admin.DescribeClusterAsync(cancellation);
        return (short)Math.Min(config.Get(key), cluster.Brokers.Count);
    }

    /// <summary>Creates a topic, unless another worker is faster.</summary>
    public static async Task CreateAsync(AdminClient admin, NewTopic topic, CancellationToken cancellation)
    {
        var error = (await admin.CreateTopicsAsync([topic], cancellation: cancellation))[0].Exception;
        if (error is null || error.Code == ErrorCode.TopicAlreadyExists)
            return;
        if (error.IsDenied())
            throw AccessDenial.Explain(error, admin.Cluster.Options, $"Create on the topic '{topic.Name}'");
        throw error.IsRetriable ? error : new ConnectException($"The topic '{topic.Name}' cannot be created: {error.Message}", error);
    }
}
