using static Platform.Protocol.AclOperation;
using static Platform.Protocol.AclResourceType;

namespace Platform.Operations.Services;

/// <summary>The principal of a service of `platform server`, with the ACLs that the service needs.</summary>
internal sealed class ServiceAccount
{
    public const string DefaultServiceId = "default_";

    public static readonly ServiceAccount Api = new ServiceAccount("api", TopicKinds.Schemas, TopicKinds.Queues)
        .Allow(Topic, "dlq.*", Read, Write)
        .Allow(TransactionalId, $"{GroupKind.Registry.DefaultName}-*", Write)
        .AllowOnCluster(DescribeConfigs);

    // Creating a connector requires Alter on the cluster, so these ACLs give its creator nothing more. Links need them all.
    public static readonly ServiceAccount Connect = new ServiceAccount("connect", TopicKinds.ConnectConfigs)
        .AllowApplicationTopics(AclOperation.All)
        .Allow(Group, AclBinding.Wildcard, Read, Delete, DescribeConfigs, AlterConfigs)
        .Allow(TransactionalId, AclBinding.Wildcard, Write)
        .AllowOnCluster(Describe, DescribeConfigs, Alter, AlterConfigs);

    // The server checks the caller's own ACLs before it starts a persistent query.
    public static readonly ServiceAccount Sql = new ServiceAccount("sql", TopicKinds.SqlCommands)
        .AllowApplicationTopics(Create, Read, Write, Delete, DescribeConfigs, AlterConfigs)
        .DenyStandbyCopies()
        .Allow(Group, $"{GroupKind.SqlPrefix}*", Read, Delete)
        .Allow(TransactionalId, $"{GroupKind.SqlPrefix}*", Write)
        .AllowOnCluster(Describe, DescribeConfigs);

    // It acts for its administrators, and masks the secrets in other services' topics.
    public static readonly ServiceAccount Dashboard = new ServiceAccount("dashboard", TopicKinds.Dashboard)
        .Allow(Topic, AclBinding.Wildcard, AclOperation.All)
        .Allow(Group, AclBinding.Wildcard, AclOperation.All)
        .Allow(TransactionalId, AclBinding.Wildcard, AclOperation.All)
        .AllowOnCluster(Create, Describe, DescribeConfigs, Alter, AlterConfigs);

    // AlterConfigs stores the time of the last backup.
    public static readonly ServiceAccount Backup = new ServiceAccount("backup")
        .Allow(Topic, AclBinding.Wildcard, Read, DescribeConfigs)
        .Allow(Group, AclBinding.Wildcard, Describe, DescribeConfigs)
        .Allow(TransactionalId, AclBinding.Wildcard, Describe)
        .AllowOnCluster(Describe, DescribeConfigs, AlterConfigs);

    public static readonly IReadOnlyList<ServiceAccount> All = [Api, Connect, Sql, Dashboard, Backup];

    private readonly HashSet<AclBinding> _acls = [];
    private readonly HashSet<string> _owners;

    /// <param name="name">The service.</param>
    /// <param name="examples">The account gets all topics and groups that have the same owner as one of these.</param>
    private ServiceAccount(string name, params TopicKind[] examples)
    {
        User = $"platform-{name}";
        _owners = [.. examples.Select(static kind => kind.Owner)];
        foreach (var kind in TopicKinds.All.Where(kind => _owners.Contains(kind.Owner)).Union(examples.Length > 0 ? [TopicKinds.Catalog] : []))
            Allow(Topic, kind.NameFor(DefaultServiceId), [.. kind.Operations]);
        foreach (var kind in GroupKind.All.Where(kind => _owners.Contains(kind.Owner)))
            Allow(Group, kind.DefaultName.Replace("*", DefaultServiceId, StringComparison.Ordinal), Read);
        foreach (var kind in LinkedKinds.Where(kind => _owners.Contains(kind.Owner)))
        {
            Allow(Topic, $"{LinkedService.StandbyPrefix(kind)}*", Read);
            Allow(Topic, TopicKinds.Handovers.DefaultName, Read, Write);
        }
    }

    public string User { get; }

    public IReadOnlyCollection<AclBinding> Acls => _acls;

    private static IEnumerable<TopicKind> LinkedKinds => LinkedService.All.SelectMany(static service => service.Kinds);

    /// <summary>A standby copy has another service's secrets, and that service starts what it finds there.</summary>
    private ServiceAccount DenyStandbyCopies()
    {
        foreach (var kind in LinkedKinds.Where(kind => !_owners.Contains(kind.Owner)))
            Add(AclPermission.Deny, Topic, $"{LinkedService.StandbyPrefix(kind)}*", [AclOperation.All]);
        return this;
    }

    /// <summary>Allows all topics, except the records of those in which other services store their state.</summary>
    private ServiceAccount AllowApplicationTopics(params AclOperation[] operations)
    {
        var others = TopicKinds.All.Where(kind => kind.Role == TopicRole.Definition && !_owners.Contains(kind.Owner));
        foreach (var kind in others)
            Add(AclPermission.Deny, Topic, kind.NameFor(DefaultServiceId), kind.HasSecrets ? [Read, Write, Delete] : [Write, Delete]);
        return Allow(Topic, AclBinding.Wildcard, operations);
    }

    private ServiceAccount AllowOnCluster(params AclOperation[] operations) =>
        Allow(AclResourceType.Cluster, AclBinding.ClusterName, operations);

    private ServiceAccount Allow(AclResourceType type, string pattern, params AclOperation[] operations)
    {
        Add(AclPermission.Allow, type, pattern, operations);
        return this;
    }

    private void Add(AclPermission permission, AclResourceType type, string pattern, AclOperation[] operations)
    {
        var isPrefix = pattern is [_, .., '*'];
        foreach (var operation in operations)
        {
            _acls.Add(new AclBinding(
                type, isPrefix ? pattern[..^1] : pattern, isPrefix ? AclPatternType.Prefixed : AclPatternType.Literal,
                $"User:{User}", AclBinding.Wildcard, operation, permission));
        }
    }
}
