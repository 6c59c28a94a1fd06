using Platform.Client;
using Platform.Client.Admin;
using Platform.Operations.Copying;
using Platform.Operations.Services;

namespace Platform.Connectors.Links;

/// <summary>
/// Copies ACLs and client quotas. It changes and removes only those that the link has created itself.
/// </summary>
internal sealed class AccessSync(LinkState state, LinkReporter reporter)
{
    private const int AclsPerRequest = 1000;

    /// <summary>The time that an opposite link has to remove its copy of an ACL or quota from the source.</summary>
    private const int RevocationMs = 60_000;

    public static readonly Difference NoAuthorizer =
        new(DifferenceKind.Acl, "The ACLs are not copied, because the target has no authorizer.");

    private readonly CopiedItems _aclDigests = reporter.ItemsOf("#acls");
    private readonly CopiedItems _quotaDigests = reporter.ItemsOf("#quotas");
    private readonly SemaphoreSlim _turn = new(1);

    /// <summary>By digest, when the target last had an ACL or quota that this link had not created.</summary>
    private readonly Dictionary<string, long> _foreignSeenMs = [];

    /// <summary>The principals for which the target has ACLs that the source lacks.</summary>
    private HashSet<string> _ownPrincipals = [];

    /// <summary>The ACLs that the target needed in the last round.</summary>
    private List<AclBinding> _wanted = [];

    public async Task RunAsync(CancellationToken cancellation)
    {
        if (!state.IsFollowing)
            return;
        await _turn.WaitAsync(cancellation);
        try
        {
            await SyncAsync(DifferenceKind.Acl, "ACLs", "Describe in the source and Alter in the target",
                ClusterLinkConnector.SyncsAcls, SyncAclsAsync);
            state.Problems["logins"] =
                await LoginCheck.FindMissingAsync(state.Settings, state.Source, state.Target, _wanted, cancellation);
            await SyncAsync(DifferenceKind.Quota, "quotas",
                "DescribeConfigs in the source and AlterConfigs in the target", ClusterLinkConnector.SyncsQuotas,
                SyncQuotasAsync);
        }
        finally
        {
            _turn.Release();
        }

        // A cluster may deny one of the two, which must stop neither the other one nor a promotion.
        async Task SyncAsync(
            DifferenceKind kind, string subject, string needs, ConfigKey<bool> isOn,
            Func<List<Difference>, CancellationToken, Task> sync)
        {
            var problems = new List<Difference>();
            try
            {
                if (state.Settings.Config.Get(isOn))
                    await sync(problems, cancellation);
            }
            catch (KafkaException error) when (!error.IsRetriable)
            {
                var cause = error.Code == ErrorCode.ClusterAuthorizationFailed
                    ? $"Allow {needs} on the cluster resource, or set {isOn.Name}=false."
                    : error.Message;
                problems.Add(new(kind, $"The {subject} are not copied. {cause}"));
            }
            state.Problems[subject] = problems;
        }
    }

    private async Task<AccessScope> ReadScopeAsync(CancellationToken cancellation)
    {
        var listed = await state.Source.ListTopicsAsync(false, cancellation);
        var catalog = await ServiceCatalog.ReadAsync(state.Source, listed, cancellation);
        return state.ScopeOf(new SourceTopics(state.Settings, listed, catalog));
    }

    private async Task SyncAclsAsync(List<Difference> problems, CancellationToken cancellation)
    {
        if (await state.Source.AclsAsync(cancellation) is not { } all || await IsOtherClusterAsync(cancellation))
            return;
        var scope = await ReadScopeAsync(cancellation);
        var wanted = scope.CopiesOf(all);
        if (await state.Target.AclsAsync(cancellation) is not { } existing)
        {
            if (wanted.Count > 0)
                problems.Add(NoAuthorizer);
            return;
        }
        _wanted = wanted;
        var copied = _aclDigests.Current;
        ObserveForeign(existing.Select(DigestOf).Except(copied));
        var missing = wanted.Except(existing).Where(acl => !_foreignSeenMs.ContainsKey(DigestOf(acl))).ToList();
        var own = existing.Where(acl => copied.Contains(DigestOf(acl))).ToList();
        await _aclDigests.ReplaceAsync(own.Concat(missing).Select(DigestOf), cancellation);
        _ownPrincipals = [.. existing.Except(own).Except(all).Select(acl => acl.Principal)];
        var removed = own.Except(wanted).Except(all.Where(acl => !scope.ReachesOtherTopic(acl))).ToList();
        var used = removed.Count == 0 ? [] : LinkRules.UsedBy(await ReadStoppedTopicsAsync(cancellation), existing);
        problems.AddRange(removed.Where(used.Contains).Except(all).Select(acl => new Difference(DifferenceKind.Acl,
            $"The ACL {acl} was removed in the source. It stays, because its principal uses a stopped topic.")
        {
            Resource = acl.ToString(),
        }));
        await ReplaceAclsAsync(missing, [.. removed.Except(used)], cancellation);
    }

    // The last refresh may be older than a promotion, after which an operator cleans up the source.
    private async Task<List<string>> ReadStoppedTopicsAsync(CancellationToken cancellation)
    {
        var mirrors = await MirrorTopic.ReadAsync(
            state.Target, [.. state.Mirrors.Select(topic => topic.Metadata)], cancellation);
        return [.. mirrors.Where(topic => topic.IsStopped).Select(topic => topic.Name)];
    }

    // In this order, neither a crash nor a rejected ACL leaves more access than the source grants.
    private async Task ReplaceAclsAsync(
        List<AclBinding> missing, List<AclBinding> removed, CancellationToken cancellation)
    {
        try
        {
            foreach (var chunk in Chunks(missing, AclPermission.Deny).Concat(Chunks(missing, AclPermission.Allow)))
                await state.Target.CreateAclsAsync(chunk, cancellation);
        }
        finally
        {
            await DeleteAsync(AclPermission.Allow);
        }
        await DeleteAsync(AclPermission.Deny);

        async Task DeleteAsync(AclPermission permission)
        {
            foreach (var chunk in Chunks(removed, permission))
                await state.Target.DeleteAclsAsync([.. chunk.Select(FilterOf)], cancellation);
        }

        static IEnumerable<AclBinding[]> Chunks(List<AclBinding> acls, AclPermission permission) =>
            acls.Where(acl => acl.Permission == permission).Chunk(AclsPerRequest);
    }

    private async Task SyncQuotasAsync(List<Difference> problems, CancellationToken cancellation)
    {
        var wanted = Flatten(await state.Source.DescribeClientQuotasAsync(cancellation: cancellation));
        if (await IsOtherClusterAsync(cancellation))
            return;
        var existing = Flatten(await state.Target.DescribeClientQuotasAsync(cancellation: cancellation));
        var copied = _quotaDigests.Current;
        var own = existing.Where(quota => copied.Contains(quota.Value.Digest)).ToDictionary();
        ObserveForeign(existing.Values.Select(quota => quota.Digest).Except(copied));
        var absent = wanted.Values.Where(quota => !existing.ContainsKey(quota.Key)).ToList();
        var scope = absent.Count == 0 ? null : await ReadScopeAsync(cancellation);
        foreach (var quota in absent.Where(quota => scope!.LimitsOtherClients(quota.Entity, _ownPrincipals)))
        {
            wanted.Remove(quota.Key);
            problems.Add(quota.NotCopied("it would limit the target's own clients. "
                + $"Set it in the target, or set {ClusterLinkConnector.SyncsQuotas.Name}=false."));
        }
        var changed = wanted.Where(one => !existing.ContainsKey(one.Key) || own.ContainsKey(one.Key))
            .Where(one => !_foreignSeenMs.ContainsKey(one.Value.Digest))
            .Where(one => existing.GetValueOrDefault(one.Key)?.Value != one.Value.Value).Select(one => one.Value)
            .ToList();
        await _quotaDigests.ReplaceAsync(own.Values.Concat(changed).Select(quota => quota.Digest), cancellation);
        var removed = own.Where(one => !wanted.ContainsKey(one.Key)).Select(one => one.Value with { Value = null });
        foreach (var quota in changed.Concat(removed))
        {
            try
            {
                var values = new Dictionary<string, double?> { [quota.Name] = quota.Value };
                await state.Target.AlterClientQuotasAsync(quota.Entity, values, cancellation);
            }
            catch (KafkaException error) when (!error.IsRetriable)
            {
                problems.Add(quota.NotCopied($"the target rejects it: {error.Message}"));
            }
        }
    }

    // With a link in each direction, each would restore the original from the copy that the other has yet to remove.
    private void ObserveForeign(IEnumerable<string> digests)
    {
        var nowMs = state.Settings.Context.Time.SteadyMs();
        foreach (var digest in digests)
            _foreignSeenMs[digest] = nowMs;
        foreach (var (digest, _) in _foreignSeenMs.Where(one => nowMs - one.Value > RevocationMs).ToList())
            _foreignSeenMs.Remove(digest);
    }

    // A source that was lost and installed again must not take the standby's ACLs and quotas with it.
    private async Task<bool> IsOtherClusterAsync(CancellationToken cancellation)
    {
        var topics = await state.Source.ListTopicsAsync(false, cancellation);
        var clusterId = state.Source.Cluster.Metadata.ClusterId;
        var mirrored = state.Mirrors.Select(topic => topic.Source).ToHashSet();
        return mirrored.Count > 0 && !topics.Any(topic => mirrored.Contains(MirrorTopic.IdentityOf(topic, clusterId)));
    }

    private static Dictionary<string, Quota> Flatten(IEnumerable<ClientQuotaDescription> quotas) => quotas
        .SelectMany(quota => quota.Values.Select(value => new Quota(quota.Entity, value.Key, value.Value)))
        .ToDictionary(quota => quota.Key);

    private static AclBindingFilter FilterOf(AclBinding acl) =>
        new(acl.ResourceType, acl.ResourceName, acl.PatternType, acl.Principal, acl.Host, acl.Operation,
            acl.Permission);

    private static string DigestOf(AclBinding acl) => LinkRules.DigestOf(string.Join('\n',
        (int)acl.ResourceType, acl.ResourceName, (int)acl.PatternType, acl.Principal, acl.Host, (int)acl.Operation,
        (int)acl.Permission));

    private sealed record Quota(IReadOnlyDictionary<string, string?> Entity, string Name, double? Value)
    {
        public string Key { get; } = $"{Name} of " + string.Join(
            " and ", Entity.OrderBy(part => part.Key, StringComparer.Ordinal)
            .Select(part => part.Value is null ? $"the default {part.Key}" : $"{part.Key} '{part.Value}'"));

        public string Digest => LinkRules.DigestOf(FormattableString.Invariant($"{Key}={Value}"));

        public Difference NotCopied(string cause) =>
            new(DifferenceKind.Quota, $"The quota {Key} is not copied, because {cause}") { Resource = Key };
    }
}
