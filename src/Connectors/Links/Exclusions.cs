using System.Text.Json.Nodes;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Operations.Copying;
using Platform.Operations.Services;
using Platform.Serialization.Registry;

namespace Platform.Connectors.Links;

/// <summary>
/// One search for everything that a link leaves out by design or by its configs. The dry run and the running link
/// share it. It changes nothing.
/// </summary>
internal sealed class Exclusions(LinkSettings settings, AdminClient source, AdminClient target)
{
    private readonly List<Difference> _found = [];

    /// <summary>Returns expected differences only.</summary>
    /// <exception cref="KafkaException">A cluster is unavailable.</exception>
    public async Task<List<Difference>> FindAsync(
        SourceTopics topics, AccessScope scope, CancellationToken cancellation)
    {
        bool IsCopiedByRegistry(TopicKind? kind) => settings.Registries is not null
            && ((kind == TopicKinds.Schemas && settings.CopiesRegistryConfigs)
                || (kind == TopicKinds.Keys && settings.Config.Get(ClusterLinkConnector.SyncsKeys)));

        Add(DifferenceKind.Topic, "These topics are not selected",
            topics.Unselected.Where(topic => !IsCopiedByRegistry(topics.KindOf(topic))));
        await CheckAsync(DifferenceKind.Group, "groups", "Describe on the groups",
            () => CheckGroupsAsync(topics, cancellation));
        await CheckAsync(DifferenceKind.Acl, "ACLs", "Describe on the cluster",
            () => CheckAclsAsync(topics, scope, cancellation));
        await CheckAsync(DifferenceKind.Quota, "quotas", "DescribeConfigs on the cluster",
            () => CheckQuotasAsync(cancellation));
        await CheckAsync(DifferenceKind.User, "users", "Describe on the cluster", () => CheckUsersAsync(cancellation));
        await CheckAsync(DifferenceKind.Config, "configs", "DescribeConfigs on the cluster",
            () => CheckBrokerConfigsAsync(cancellation));
        await CheckRegistryAsync(cancellation);
        if (MovesQueues(topics) && settings.Source.Security?.Credential is not null)
        {
            _found.Add(new(DifferenceKind.Service, "The link cannot compare webhook.encryption.key. A webhook starts "
                + "after a failover only if both sites have the same value, which is not their default."));
        }
        return _found.ConvertAll(difference => difference with { IsExpected = true });
    }

    private static bool MovesQueues(SourceTopics topics) =>
        topics.OfMovedServices.Any(topic => topics.KindOf(topic) == TopicKinds.Queues);

    private async Task CheckGroupsAsync(SourceTopics topics, CancellationToken cancellation)
    {
        var groups = await new Coordinators(source, _ => { }).ListGroupsAsync(cancellation);
        if (!MovesQueues(topics))
        {
            Add(DifferenceKind.Group,
                "Group configs, such as share.isolation.level, are not copied. Check those of these share groups",
                groups.Where(group => group.IsShareGroup).Select(group => group.Id));
        }
        var syncs = settings.Config.Get(ClusterLinkConnector.SyncsOffsets);
        Add(DifferenceKind.Group, "The offsets of these groups are excluded",
            groups.Select(group => group.Id).Where(group => !syncs || !settings.IncludesGroup(group)));
    }

    private async Task CheckAclsAsync(SourceTopics topics, AccessScope scope, CancellationToken cancellation)
    {
        if (await source.AclsAsync(cancellation) is not { } acls)
            return;
        var existing = await ReadTargetAclsAsync(cancellation);
        var copies = settings.Config.Get(ClusterLinkConnector.SyncsAcls) ? scope.CopiesOf(acls) : [];
        // Two sites of Platform have the same ACLs for their services, which would hide those of applications.
        var changed = acls.Except(copies).Except(existing).ToLookup(
            acl => copies.Count > 0 && acl.ResourceType == AclResourceType.Topic && scope.CopiesOf([acl]).Count > 0,
            acl => acl.ToString());
        Add(DifferenceKind.Acl, "These ACLs match other topics of the target, so each mirror topic gets its own",
            changed[true]);
        Add(DifferenceKind.Acl, "These ACLs are not copied", changed[false]);
        if (!settings.Config.Get(ClusterLinkConnector.IsReversed))
            return;
        // The link removes only its own copies, and cannot tell a revoked ACL from one that the source never had.
        var stale = LinkRules.UsedBy([.. topics.Selected], existing).Except(acls).Except(copies)
            .Where(acl => ServiceAccount.All.All(account => acl.Principal != $"User:{account.User}"));
        Add(DifferenceKind.Acl, "Only the target has these ACLs. Delete those that were revoked in the source",
            stale.Select(acl => acl.ToString()));
    }

    private async Task<IReadOnlyList<AclBinding>> ReadTargetAclsAsync(CancellationToken cancellation)
    {
        try
        {
            return await target.AclsAsync(cancellation) ?? [];
        }
        catch (KafkaException error) when (!error.IsRetriable)
        {
            // Without the target's list, any of the ACLs may be missing.
            return [];
        }
    }

    private async Task CheckQuotasAsync(CancellationToken cancellation)
    {
        var quotas = await source.DescribeClientQuotasAsync(cancellation: cancellation);
        var config = ClusterLinkConnector.SyncsQuotas;
        if (quotas.Count > 0 && !settings.Config.Get(config))
            _found.Add(new(DifferenceKind.Quota, $"The source's quotas are not copied, because {config.Name}=false."));
    }

    private async Task CheckUsersAsync(CancellationToken cancellation)
    {
        if (!settings.Config.Get(ClusterLinkConnector.ChecksLogins))
            return;
        var users = (await source.DescribeScramUsersAsync(cancellation)).Select(user => user.Name).ToHashSet();
        try
        {
            if (users.Count > 0)
                users.ExceptWith((await target.DescribeScramUsersAsync(cancellation)).Select(user => user.Name));
        }
        catch (KafkaException error) when (!error.IsRetriable)
        {
            // Without the target's list, any of the users may be missing.
        }
        Add(DifferenceKind.User, "No API reads passwords. Create these SCRAM users in the target", users);
    }

    private async Task CheckBrokerConfigsAsync(CancellationToken cancellation)
    {
        ConfigResource[] resources = [ConfigResource.BrokerDefaults];
        var defaults = (await source.DescribeConfigsAsync(resources, cancellation: cancellation))[0];
        KafkaException.ThrowIfError(defaults.Error, "cluster-wide configs");
        var names = defaults.Entries.Where(entry => entry.Source == ConfigSource.DynamicDefaultBroker)
            .Select(entry => entry.Name);
        Add(DifferenceKind.Config, "Broker configs are not copied. The source has these cluster-wide ones", names);
    }

    private async Task CheckRegistryAsync(CancellationToken cancellation)
    {
        if (settings.Registries is not var (sourceOptions, targetOptions))
        {
            _found.Add(new(
                DifferenceKind.Schema, "No schemas are copied, because the source's registry is not specified."));
            return;
        }
        using var from = new LinkedRegistry(sourceOptions);
        using var to = new LinkedRegistry(targetOptions);
        try
        {
            if (!settings.CopiesRegistryConfigs
                && await RegistryConfigs.FindOtherCompatibilityAsync(from, to, cancellation) is { } level)
            {
                _found.Add(new(DifferenceKind.Schema,
                    $"The registry's global config is not copied. The source's compatibility is {level}."));
            }
            var exporters = await ListExportersAsync(from, cancellation);
            if (exporters.Count > 0)
                exporters.ExceptWith(await ListExportersAsync(to, cancellation));
            Add(DifferenceKind.Exporter,
                "Schema exporters are not copied. After the switch, create these in the target", exporters);
        }
        catch (RegistryException error)
        {
            _found.Add(new(DifferenceKind.Exporter,
                $"The registry's global config and its schema exporters cannot be compared: {error.Message}"));
        }
    }

    // A registry without schema linking has no such route.
    private static async Task<HashSet<string>> ListExportersAsync(
        LinkedRegistry registry, CancellationToken cancellation) =>
        await registry.SendAsync(HttpMethod.Get, "exporters", null, cancellation) is JsonArray names
            ? [.. names.OfType<JsonValue>().Select(name => name.ToString())]
            : [];

    private async Task CheckAsync(DifferenceKind kind, string items, string permission, Func<Task> check)
    {
        try
        {
            await check();
        }
        catch (KafkaException error) when (!error.IsRetriable)
        {
            var isDenied = error.Code is ErrorCode.ClusterAuthorizationFailed or ErrorCode.GroupAuthorizationFailed;
            _found.Add(isDenied
                ? new(DifferenceKind.Permission, $"The {items} cannot be read. Allow {permission}.")
                : new(kind, $"The {items} cannot be read: {error.Message}"));
        }
    }

    private void Add(DifferenceKind kind, string statement, IEnumerable<string> names) =>
        _found.AddRange(Difference.ForNames(kind, statement, names));
}
