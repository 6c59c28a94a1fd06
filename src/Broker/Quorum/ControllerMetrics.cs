using Platform.Broker.Observability;

namespace Platform.Broker.Quorum;

/// <summary>What operators' dashboards read of a controller, under the names that the JMX exporter gives Kafka's own
/// metrics. Everything is read when the page is asked for.</summary>
internal sealed class ControllerMetrics : NodeMetrics
{
    public ControllerMetrics(MetricsOwner owner, ControllerLoop quorum, Func<BrokerConfig> config)
        : base(owner)
    {
        Gauge("kafka_controller_kafkacontroller_activecontrollercount", "1 on the active controller.",
            () => quorum.IsActive ? 1 : 0);
        Gauge("kafka_controller_kafkacontroller_activebrokercount", "Unfenced brokers, as seen by this controller.",
            () => quorum.Image.Cluster.UnfencedBrokers.Count());
        Gauge("kafka_controller_kafkacontroller_fencedbrokercount", "Registered brokers that are fenced.",
            () => quorum.Image.Cluster.Brokers.Values.Count(broker => broker.Fenced));
        Gauge("platform_controller_reachable_brokers",
            "Other unfenced brokers whose port this controller has reached. It can detect a crash only of these.", () => quorum.ReachableBrokers);
        Gauge("kafka_controller_kafkacontroller_globaltopiccount", "Topics in the cluster.",
            () => quorum.Image.Topics.ByName.Count);
        Gauge("kafka_controller_kafkacontroller_globalpartitioncount", "Partitions in the cluster.",
            () => quorum.Image.Topics.ByName.Values.Sum(static topic => topic.Partitions.Count));
        Gauge("kafka_controller_kafkacontroller_offlinepartitionscount", "Offline partitions, which have no leader.",
            () => Partitions(quorum, static partition => !partition.HasLeader));
        Gauge("kafka_controller_kafkacontroller_preferredreplicaimbalancecount",
            "Partitions that are not led by their preferred replica.",
            () => Partitions(quorum, static partition => partition.Leader != partition.PreferredLeader));
        Counter("kafka_controller_controllerstats_uncleanleaderelections_total",
            "Unclean leader elections, which may have lost records.", () => quorum.UncleanElections.Count);
        Gauge("kafka_server_raftmetrics_current_leader", "Leader of the controller quorum as seen by this node, or -1.",
            () => quorum.Leader.LeaderId ?? -1);
        Gauge("kafka_server_raftmetrics_current_epoch", "Epoch of the quorum.", () => quorum.Leader.Epoch);
        Gauge("kafka_controller_kafkacontroller_lastappliedrecordoffset", "Offset of the last metadata record that this node applied.",
            () => quorum.Image.Offset);
        Gauge("platform_backup_last_complete_timestamp_seconds",
            "Time of the last complete backup of the cluster; 0 if there is none.",
            () => config()[BrokerConfigs.LastBackupMs] / 1000);
        // Of clients whose requests this node decided on while it was active.
        var mutations = quorum.MutationQuotas.Counters;
        Counter("kafka_server_controllermutation_refused_total",
            "Creations and deletions that controller_mutation_rate rejected.", () => mutations.Refused);
        Counter("kafka_server_controllermutation_delayed_total",
            "Creations and deletions that controller_mutation_rate throttled.", () => mutations.Delayed);
        Counter("kafka_server_controllermutation_throttletime_seconds_total",
            "Total throttle time caused by controller_mutation_rate.", () => mutations.ThrottleMs / 1000.0);
    }

    private static long Partitions(ControllerLoop quorum, Func<PartitionRegistration, bool> condition) =>
        quorum.Image.Topics.ByName.Values.Sum(topic => (long)topic.Partitions.Count(condition));
}
