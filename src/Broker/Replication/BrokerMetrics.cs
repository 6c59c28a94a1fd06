using Platform.Broker.Network;
using Platform.Broker.Observability;
using Platform.Cluster.Quotas;

namespace Platform.Broker.Replication;

/// <summary>What operators' Grafana dashboards read of a broker, under the names that the JMX exporter gives Kafka's
/// own metrics. Everything is read when the page is asked for.</summary>
internal sealed class BrokerMetrics : NodeMetrics
{
    private readonly BrokerTopicMetrics _topics;
    private readonly ReplicaManager _replicas;

    public BrokerMetrics(MetricsOwner owner, BrokerTopicMetrics topics, ReplicaManager replicas, ReplicaFetcherManager fetchers,
        ReplicaAlterLogDirsManager moves, RequestMetrics requests, ThrottledClients throttled, Func<int> connections,
        Func<long> topicsChangedAt)
        : base(owner)
    {
        (_topics, _replicas) = (topics, replicas);
        Add(requests.AddTo);
        AddTopicCounters();
        AddReplicaGauges();
        AddReplicationMetrics(fetchers, moves);
        AddLogGauges();
        AddThrottleGauges(throttled);
        Gauge("kafka_server_socketservermetrics_connections", "Open connections.", connections);
        Gauge("kafka_server_broker_metadata_metrics_last_topic_change_offset",
            "Metadata offset of the last change to topics, partitions, brokers or ACLs.", topicsChangedAt);
    }

    private void AddTopicCounters()
    {
        TopicCounter("kafka_server_brokertopicmetrics_bytesin_total", "Bytes of record batches appended.", c => Interlocked.Read(ref c.BytesIn));
        TopicCounter("kafka_server_brokertopicmetrics_bytesout_total", "Bytes of record batches sent to consumers.", c => Interlocked.Read(ref c.BytesOut));
        TopicCounter("kafka_server_brokertopicmetrics_messagesin_total", "Records appended.", c => Interlocked.Read(ref c.MessagesIn));
        TopicCounter("kafka_server_brokertopicmetrics_totalproducerequests_total", "Produce requests, counted once per partition.",
            c => Interlocked.Read(ref c.ProduceRequests));
        TopicCounter("kafka_server_brokertopicmetrics_totalfetchrequests_total", "Fetch requests, counted once per partition.",
            c => Interlocked.Read(ref c.FetchRequests));
        TopicCounter("kafka_server_brokertopicmetrics_failedproducerequests_total", "Rejected appends.",
            c => Interlocked.Read(ref c.FailedProduceRequests));
        Counter("kafka_server_brokertopicmetrics_alltopics_bytesin_total", "Bytes of record batches appended to all topics.", () => _topics.BytesIn);
        Counter("kafka_server_brokertopicmetrics_alltopics_bytesout_total", "Bytes of record batches sent to consumers from all topics.",
            () => _topics.BytesOut);
        Counter("kafka_server_brokertopicmetrics_alltopics_failedproducerequests_total", "Rejected appends to all topics.", () => _topics.Refused);
    }

    private void AddReplicaGauges()
    {
        Gauge("kafka_server_replicamanager_partitioncount", "Partition replicas on this broker.", () => _replicas.Partitions.Count);
        Gauge("kafka_server_replicamanager_leadercount", "Partitions led by this broker.", () => _replicas.Partitions.Count(p => p.IsLeader));
        Gauge("kafka_server_replicamanager_underreplicatedpartitions", "Under-replicated partitions led by this broker.",
            () => _replicas.Partitions.Count(p => p.IsUnderReplicated));
        Gauge("kafka_server_replicamanager_offlinereplicacount", "Replicas without a leader.", () => _replicas.Partitions.Count(p => p.LeaderId < 0));
    }

    private void AddReplicationMetrics(ReplicaFetcherManager fetchers, ReplicaAlterLogDirsManager moves)
    {
        Gauge("kafka_server_replicamanager_underminisrpartitioncount",
            "Partitions led by this broker whose ISR is smaller than min.insync.replicas.",
            () => _replicas.Partitions.Count(p => p.IsUnderMinIsr));
        Gauge("kafka_server_replicamanager_atminisrpartitioncount",
            "Partitions led by this broker whose ISR size equals min.insync.replicas.",
            () => _replicas.Partitions.Count(p => p.IsAtMinIsr));
        Gauge("kafka_server_replicaalterlogdirsmanager_movingpartitions",
            "Replicas that are moving to another log directory.", () => moves.Count);
        Gauge("kafka_server_replicaalterlogdirsmanager_lag",
        "Lag of replicas that are moving to another log directory, in records.", () => moves.Lag);
        Gauge("kafka_server_replicafetchermanager_maxlag", "Largest lag of a follower replica on this broker, in records.",
            () => fetchers.MaxLag);
        var counters = _replicas.Counters;
        Counter("kafka_server_replicamanager_isrshrinks_total", "ISR shrinks.", () => counters.IsrShrinks);
        Counter("kafka_server_replicamanager_isrexpands_total", "ISR expansions.", () => counters.IsrExpands);
        Counter("kafka_server_replicamanager_failedisrupdates_total", "Failed ISR changes.",
            () => counters.FailedIsrUpdates);
        Counter("kafka_server_brokertopicmetrics_replicationbytesin_total", "Bytes of records fetched from leaders.", () => counters.BytesIn);
        Counter("kafka_server_brokertopicmetrics_replicationbytesout_total", "Bytes of records sent to followers.", () => counters.BytesOut);
    }

    private void AddThrottleGauges(ThrottledClients throttled)
    {
        void Add(string name, string help, string quota) => Gauges(
            name, help, ["user", "client_id"], () => throttled.Of(quota), static client => [client.User, client.ClientId], static client => client.WaitMs);
        Add("kafka_server_fetch_throttle_time", "Last throttle time, in ms, of each client that consumer_byte_rate throttles.",
            ClientQuotaKeys.ConsumerByteRate);
        Add("kafka_server_produce_throttle_time", "Last throttle time, in ms, of each client that producer_byte_rate throttles.",
            ClientQuotaKeys.ProducerByteRate);
        Add("kafka_server_request_throttle_time", "Last throttle time, in ms, of each client that request_percentage throttles.",
            ClientQuotaKeys.RequestPercentage);
    }

    private void AddLogGauges()
    {
        PartitionGauge("kafka_log_log_size", "Size of the log, in bytes.", p => p.Log.SizeInBytes);
        PartitionGauge("kafka_log_log_logendoffset", "Log end offset.", p => p.Log.LogEndOffset);
        PartitionGauge("kafka_log_log_logstartoffset", "Log start offset.", p => p.Log.LogStartOffset);
    }

    private void TopicCounter(string name, string help, Func<TopicCounters, long> read) =>
        Counters(name, help, ["topic"], () => _topics.Topics, static t => [t.Key], t => read(t.Value));

    private void PartitionGauge(string name, string help, Func<Partition, long> read) =>
        Gauges(name, help, ["topic", "partition"], () => _replicas.Partitions, static p => [p.Id.Topic, p.Id.Partition], read);
}
