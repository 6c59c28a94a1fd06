using System.Security.Cryptography;
using System.Text;
using Platform.Client.Admin;
using Platform.Client.Copying;

namespace Platform.Connectors.Links;

/// <summary>
/// Copies ACLs and client quotas. It changes and removes only those that the link has created itself.
/// </summary>
internal sealed class AccessSync(LinkState state, LinkReporter reporter)
{
    private const string Acls = "#acls";
    private const string Quotas = "#quotas";
    private const int DigestBytes = 9;
    private const int AclsPerRequest = 1000;

    private readonly Dictionary<string, HashSet<string>> _copied = [];

    public async Task RunAsync(CancellationToken cancellation)
    {
        if (!state.IsFollowing)
            return;
        try
        {
            if (state.Settings.Config.Get(ClusterLinkConnector.SyncsAcls))
                await SyncAclsAsync(cancellation);
        }
        finally
        {
            // A source may deny one of the two.
            if (state.Settings.Config.Get(ClusterLinkConnector.SyncsQuotas))
                await SyncQuotasAsync(cancellation);
        }
    }

    private async Task SyncAclsAsync(CancellationToken cancellation)
    {
        if (await state.Source.AclsAsync(cancellation) is not { } all || await IsOtherClusterAsync(cancellation))
            return;
        var settings = state.Settings;
        var topics = settings.HasChosenTopics
            ? (await state.Source.ListTopicsAsync(false, cancellation)).Select(topic => topic.Name)
            .Where(settings.IncludesTopic).ToList()
            : null;
        var wanted = all.Where(acl => LinkRules.IsCopied(acl, topics)).ToList();
        if (await state.Target.AclsAsync(cancellation) is not { } existing)
        {
            state.Problems[Acls] = wanted.Count == 0
                ? []
                : ["The ACLs are not copied, because the target has no authorizer."];
            return;
        }
        state.Problems.TryRemove(Acls, out _);
        var copied = CopiedOf(Acls);
        var missing = wanted.Except(existing).ToList();
        var own = existing.Where(acl => copied.Contains(DigestOf(acl))).ToList();
        await RememberAsync(Acls, own.Concat(missing).Select(DigestOf), cancellation);
        foreach (var chunk in missing.Chunk(AclsPerRequest))
            await state.Target.CreateAclsAsync(chunk, cancellation);
        // A topic that has vanished from the source keeps its mirror, which must keep its ACLs.
        foreach (var chunk in own.Except(all).Chunk(AclsPerRequest))
            await state.Target.DeleteAclsAsync([.. chunk.Select(FilterOf)], cancellation);
    }

    private async Task SyncQuotasAsync(CancellationToken cancellation)
    {
        var wanted = Flatten(await state.Source.DescribeClientQuotasAsync(cancellation: cancellation));
        if (await IsOtherClusterAsync(cancellation))
            return;
        var existing = Flatten(await state.Target.DescribeClientQuotasAsync(cancellation: cancellation));
        var copied = CopiedOf(Quotas);
        var own = existing.Where(quota => copied.Contains(quota.Value.Digest)).ToDictionary();
        var changed = wanted.Where(one => !existing.ContainsKey(one.Key) || own.ContainsKey(one.Key))
            .Where(one => existing.GetValueOrDefault(one.Key)?.Value != one.Value.Value).Select(one => one.Value)
            .ToList();
        await RememberAsync(Quotas, own.Values.Concat(changed).Select(quota => quota.Digest), cancellation);
        var problems = new List<string>();
        var removed = own.Where(one => !wanted.ContainsKey(one.Key)).Select(one => one.Value with { Value = null });
        foreach (var quota in changed.Concat(removed))
        {
            try
            {
                var values = new Dictionary<string, double?> { [quota.Name] = quota.Value };
                await state.Target.AlterClientQuotasAsync(quota.Entity, values, cancellation);
            }
            catch (Client.KafkaException error) when (!error.IsRetriable)
            {
                problems.Add($"The quota {quota.Key} is not copied: {error.Message}");
            }
        }
        state.Problems[Quotas] = problems;
    }

    // A source that was lost and installed again must not take the standby's ACLs and quotas with it.
    private async Task<bool> IsOtherClusterAsync(CancellationToken cancellation)
    {
        var topics = await state.Source.ListTopicsAsync(false, cancellation);
        var clusterId = state.Source.Cluster.Metadata.ClusterId;
        var mirrored = state.SourceIds;
        return mirrored.Count > 0 && !topics.Any(topic => mirrored.Contains(MirrorTopic.IdentityOf(topic, clusterId)));
    }

    private HashSet<string> CopiedOf(string subject)
    {
        if (!_copied.TryGetValue(subject, out var digests))
            _copied[subject] = digests = [.. state.EarlierReports.GetValueOrDefault(subject)?.Copied ?? []];
        return digests;
    }

    // The record comes before the change, so that no crash leaves an ACL that the link would never revoke.
    private async Task RememberAsync(string subject, IEnumerable<string> digests, CancellationToken cancellation)
    {
        var latest = digests.ToHashSet();
        if (latest.SetEquals(CopiedOf(subject)))
            return;
        await reporter.WriteDigestsAsync(
            subject, new LinkReport(state.Settings.NowMs) { Copied = [.. latest] }, cancellation);
        _copied[subject] = latest;
    }

    private static Dictionary<string, Quota> Flatten(IEnumerable<ClientQuotaDescription> quotas) => quotas
        .SelectMany(quota => quota.Values.Select(value => new Quota(quota.Entity, value.Key, value.Value)))
        .ToDictionary(quota => quota.Key);

    private static AclBindingFilter FilterOf(AclBinding acl) =>
        new(acl.ResourceType, acl.ResourceName, acl.PatternType, acl.Principal, acl.Host, acl.Operation,
            acl.Permission);

    private static string DigestOf(AclBinding acl) => DigestOf(string.Join('\n',
        (int)acl.ResourceType, acl.ResourceName, (int)acl.PatternType, acl.Principal, acl.Host, (int)acl.Operation,
        (int)acl.Permission));

    private static string DigestOf(string text) =>
        Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, DigestBytes);

    private sealed record Quota(IReadOnlyDictionary<string, string?> Entity, string Name, double? Value)
    {
        public string Key { get; } = $"{Name} of " + string.Join(
            " and ", Entity.OrderBy(part => part.Key, StringComparer.Ordinal)
            .Select(part => part.Value is null ? $"the default {part.Key}" : $"{part.Key} '{part.Value}'"));

        public string Digest => DigestOf(FormattableString.Invariant($"{Key}={Value}"));
    }
}
