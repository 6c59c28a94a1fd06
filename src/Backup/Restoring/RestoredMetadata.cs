using Platform.Backup.Format;

namespace Platform.Backup.Restoring;

/// <summary>Selects the group offsets and ACLs that belong to the restored topics, and applies their new names.</summary>
internal static class RestoredMetadata
{
    /// <summary>An offset never exceeds the end of its restored partition.</summary>
    public static List<GroupEntry> Groups(Manifest manifest, IEnumerable<TopicPlan> plans, bool hasChosenTopics)
    {
        var bySource = plans.ToDictionary(plan => plan.Source.Name);
        var groups = new List<GroupEntry>();
        foreach (var group in manifest.Groups)
        {
            var offsets = new List<OffsetEntry>();
            foreach (var offset in group.Offsets)
            {
                if (bySource.TryGetValue(offset.Topic, out var plan))
                    offsets.Add(offset with { Topic = plan.Name, Offset = Math.Min(offset.Offset, plan.Scans[offset.Partition].EndOffset) });
            }
            // A group without offsets is in the backup for its configs.
            if (offsets.Count > 0 || (group.Offsets.Count == 0 && !hasChosenTopics))
                groups.Add(group with { Offsets = offsets });
        }
        return groups;
    }

    /// <summary>Each restored topic gets the permissions that it had. With chosen topics, no ACL affects any other resource.</summary>
    public static List<AclBinding> Acls(Manifest manifest, IEnumerable<TopicPlan> plans, bool hasChosenTopics)
    {
        var acls = hasChosenTopics ? [] : manifest.Acls.ToList();
        var added = new List<AclBinding>();
        foreach (var plan in plans.Where(plan => !plan.IsSchemas && (hasChosenTopics || plan.Name != plan.Source.Name)))
        {
            var ofSource = new AclBindingFilter(AclResourceType.Topic, plan.Source.Name, AclPatternType.Match);
            var ofTarget = ofSource with { ResourceName = plan.Name };
            if (plan.Standby is not null)
            {
                // The service's own topic keeps its ACLs, and its copy has the same secrets.
                added.AddRange(manifest.Acls.Where(acl => ofSource.Matches(acl) && acl.Permission == AclPermission.Deny)
                    .Select(acl => acl with { ResourceName = plan.Name, PatternType = AclPatternType.Literal }));
                continue;
            }
            acls.RemoveAll((ofSource with { PatternType = AclPatternType.Literal }).Matches);
            added.AddRange(manifest.Acls.Where(acl => ofSource.Matches(acl) && (hasChosenTopics || !ofTarget.Matches(acl)))
                .Select(acl => acl with { ResourceName = plan.Name, PatternType = AclPatternType.Literal }));
        }
        return [.. acls.Union(added)];
    }

    /// <summary>The quotas of the backup for which the cluster has no value.</summary>
    public static List<QuotaEntry> Quotas(Manifest manifest, IReadOnlyList<ClientQuotaDescription> existing)
    {
        var quotas = new List<QuotaEntry>();
        foreach (var quota in manifest.Quotas)
        {
            var current = existing.FirstOrDefault(other => other.Entity.Count == quota.Entity.Count && !other.Entity.Except(quota.Entity).Any());
            var missing = quota.Values.Where(value => current?.Values.ContainsKey(value.Key) != true).ToDictionary();
            if (missing.Count > 0)
                quotas.Add(quota with { Values = missing });
        }
        return quotas;
    }
}
