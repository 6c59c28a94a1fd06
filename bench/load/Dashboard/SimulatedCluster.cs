using System.Diagnostics;
using System.Globalization;
using Platform.Protocol;
using Platform.Protocol.Messages;

namespace Platform.Load.Dashboard;

/// <summary>
/// Three brokers that tell what a console asks of a large cluster, and hold nothing: one machine has neither the directories nor the memory for
/// 50,000 partitions beside what is measured. All is a function of time: ends grow, groups read, copies fall behind, and some topics are
/// deleted and made anew each minute.
/// </summary>
internal sealed class SimulatedCluster
{
    public const int Brokers = 3;
    public const int PartitionsOfTopic = 5;
    private const int BytesOfRecord = 1_000;
    private const int RenewEvery = 100;
    private const int BehindEvery = 97;

    private readonly int _topics;
    private readonly int _groups;
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly SimulatedBroker[] _brokers;

    public SimulatedCluster(int topics, int groups, string storage)
    {
        Storage = storage;
        (_topics, _groups) = (topics, groups);
        _brokers = [.. Enumerable.Range(1, Brokers).Select(id => new SimulatedBroker(this, id))];
    }

    /// <summary>The address of the real broker that stores the dashboard's own topics.</summary>
    public string Storage { get; }

    public string BootstrapServers => string.Join(',', _brokers.Select(broker => $"127.0.0.1:{broker.Port}"));

    private double Seconds => 1_000 + _clock.Elapsed.TotalSeconds;

    /// <summary>Prints the bootstrap servers, and serves requests until the process is killed.</summary>
    public Task RunAsync()
    {
        Console.WriteLine($"kafka {BootstrapServers}");
        return Task.Delay(Timeout.Infinite);
    }

    /// <summary>Answers what consoles ask. What is not here is not offered.</summary>
    public IResponse Answer(IRequest request, int brokerId) => request switch
    {
        ApiVersionsRequest => SimulatedApis.Offered,
        MetadataRequest metadata => Metadata(metadata),
        DescribeClusterRequest => DescribeCluster(),
        DescribeQuorumRequest => Quorum(),
        FindCoordinatorRequest find => new FindCoordinatorResponse { Coordinators = [.. find.CoordinatorKeys.Select(Coordinator)] },
        ListGroupsRequest => new ListGroupsResponse { Groups = [.. Groups.Where(group => BrokerOf(group) == brokerId).Select(Listed)] },
        DescribeGroupsRequest describe => new DescribeGroupsResponse { Groups = describe.Groups.ConvertAll(Describe) },
        OffsetFetchRequest fetch => new OffsetFetchResponse { Groups = fetch.Groups.ConvertAll(group => Committed(group.GroupId)) },
        ListOffsetsRequest list => new ListOffsetsResponse { Topics = list.Topics.ConvertAll(Offsets) },
        DescribeLogDirsRequest => new DescribeLogDirsResponse { Results = [LogDir()] },
        DescribeConfigsRequest configs => new DescribeConfigsResponse { Results = configs.Resources.ConvertAll(Configs) },
        ListPartitionReassignmentsRequest => new ListPartitionReassignmentsResponse(),
        _ => throw new InvalidDataException($"{request.GetType().Name} is not simulated"),
    };

    private DescribeGroupsResponse.DescribedGroup Describe(string group) => SimulatedGroup.Describe(group, TopicOf(NumberOf(group)));

    private IEnumerable<int> Groups => Enumerable.Range(0, _groups);

    private static int BrokerOf(int number) => number % Brokers + 1;

    private static int NumberOf(string name) => int.Parse(name.Split('-')[1], CultureInfo.InvariantCulture);

    // A topic whose name has changed was deleted, and another one made.
    private string TopicOf(int number) => string.Create(CultureInfo.InvariantCulture,
        $"topic-{number % _topics:00000}{(number % RenewEvery == 0 ? $"-{(int)(Seconds + number) / 60}" : "")}");

    private long EndOf(int topic, int partition) => (long)(Seconds * ((topic + partition) % 10 == 0 ? 10 : 0.2));

    private MetadataResponse Metadata(MetadataRequest request) => new()
    {
        ClusterId = "simulated",
        ControllerId = 1,
        Brokers = [.. _brokers.Select(broker => new MetadataResponse.MetadataResponseBroker { NodeId = broker.Id, Host = "127.0.0.1", Port = broker.Port })],
        Topics = request.Topics is { } some
            ? [.. some.Select(topic => IsStored(topic.Name!) ? StoredTopic(topic.Name!) : Topic(NumberOf(topic.Name!)))]
            : [.. Enumerable.Range(0, _topics).Select(Topic), .. StorageRelay.Topics.Keys.Select(StoredTopic)],
    };

    private static bool IsStored(string topic) => StorageRelay.Topics.ContainsKey(topic);

    private static MetadataResponse.MetadataResponseTopic StoredTopic(string name)
    {
        var count = StorageRelay.Topics[name];
        var partitions = Enumerable.Range(0, count).Select(partition => new MetadataResponse.MetadataResponsePartition
        {
            PartitionIndex = partition,
            LeaderId = 1,
            ReplicaNodes = [1],
            IsrNodes = [1],
        });
        return new() { Name = name, TopicId = new Uuid(2, name.Length), Partitions = [.. partitions] };
    }

    private MetadataResponse.MetadataResponseTopic Topic(int number) => new()
    {
        Name = TopicOf(number),
        TopicId = new Uuid(1, number + 1000),
        Partitions = [.. Enumerable.Range(0, PartitionsOfTopic).Select(partition =>
        {
            var leader = BrokerOf(number + partition);
            List<int> copies = [leader, leader % Brokers + 1, (leader + 1) % Brokers + 1];
            return new MetadataResponse.MetadataResponsePartition
            {
                PartitionIndex = partition,
                LeaderId = leader,
                ReplicaNodes = copies,
                IsrNodes = number % BehindEvery == (int)Seconds / 10 % BehindEvery ? copies[..2] : copies,
            };
        })],
    };

    private DescribeClusterResponse DescribeCluster() => new()
    {
        ClusterId = "simulated",
        ControllerId = 1,
        Brokers = [.. _brokers.Select(broker => new DescribeClusterResponse.DescribeClusterBroker
        {
            BrokerId = broker.Id, Host = "127.0.0.1", Port = broker.Port,
        })],
    };

    private static DescribeQuorumResponse Quorum() => new()
    {
        Topics =
        [
            new() { TopicName = "__cluster_metadata", Partitions = [new() { LeaderId = 1, LeaderEpoch = 1, CurrentVoters = [new() { ReplicaId = 1 }] }] },
        ],
    };

    private FindCoordinatorResponse.Coordinator Coordinator(string key)
    {
        var broker = _brokers[BrokerOf(NumberOf(key)) - 1];
        return new() { Key = key, NodeId = broker.Id, Host = "127.0.0.1", Port = broker.Port };
    }

    private static ListGroupsResponse.ListedGroup Listed(int number) => new()
    {
        GroupId = SimulatedGroup.NameOf(number),
        ProtocolType = "consumer",
        GroupState = SimulatedGroup.StateOf(number),
        GroupType = "classic",
    };

    // Most keep up, some stand still.
    private OffsetFetchResponse.OffsetFetchResponseGroup Committed(string group)
    {
        var topic = NumberOf(group) % _topics;
        return new()
        {
            GroupId = group,
            Topics = [new() { Name = TopicOf(topic), Partitions = [.. Enumerable.Range(0, PartitionsOfTopic).Select(partition =>
                new OffsetFetchResponse.OffsetFetchResponsePartitions
                {
                    PartitionIndex = partition, CommittedOffset = NumberOf(group) % 50 == 0 ? 100 : Math.Max(0, EndOf(topic, partition) - 5),
                })] }],
        };
    }

    private ListOffsetsResponse.ListOffsetsTopicResponse Offsets(ListOffsetsRequest.ListOffsetsTopic topic) => new()
    {
        Name = topic.Name,
        Partitions = topic.Partitions.ConvertAll(partition => new ListOffsetsResponse.ListOffsetsPartitionResponse
        {
            PartitionIndex = partition.PartitionIndex,
            Offset = partition.Timestamp == -2 || IsStored(topic.Name)
                ? 0
                : EndOf(NumberOf(topic.Name), partition.PartitionIndex),
        }),
    };

    private DescribeLogDirsResponse.DescribeLogDirsResult LogDir() => new()
    {
        LogDir = "/data",
        TotalBytes = 1L << 40,
        UsableBytes = 1L << 39,
        Topics = [.. Enumerable.Range(0, _topics).Select(topic => new DescribeLogDirsResponse.DescribeLogDirsTopic
        {
            Name = TopicOf(topic),
            Partitions = [.. Enumerable.Range(0, PartitionsOfTopic).Select(partition => new DescribeLogDirsResponse.DescribeLogDirsPartition
            {
                PartitionIndex = partition, PartitionSize = EndOf(topic, partition) * BytesOfRecord,
            })],
        })],
    };

    private static DescribeConfigsResponse.DescribeConfigsResult Configs(DescribeConfigsRequest.DescribeConfigsResource resource) => new()
    {
        ResourceType = resource.ResourceType,
        ResourceName = resource.ResourceName,
        Configs = [new() { Name = "min.insync.replicas", Value = "1" }],
    };
}
