using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Network;
using Platform.Operations.Copying;
using Platform.Protocol.Messages;

namespace Platform.Connectors.Links;

/// <summary>Finds the groups of the source whose offsets a link may not read.</summary>
internal static class GroupAccess
{
    public const string Advice = "Allow Describe on the cluster and on the groups in the source";

    /// <summary>Only an ACL for all groups covers this name.</summary>
    private const string AnyGroup = "(any group)";

    /// <summary>The difference of a link for which <see cref="HidesGroupsAsync"/> is true.</summary>
    public static Difference HiddenGroups(int visibleGroups) => new(DifferenceKind.Permission,
        $"The link may see only {visibleGroups} of the source's groups, and does not copy the offsets of any others. "
        + $"{Advice}, or set {ClusterLinkConnector.SyncsOffsets.Name}=false.")
    {
        Blocks = visibleGroups == 0 ? Blocks.AnyPromotion : Blocks.ExactPromotion,
    };

    /// <summary>Whether brokers leave groups out of their lists, which they do without an error.</summary>
    public static async Task<bool> HidesGroupsAsync(AdminClient source, CancellationToken cancellation)
    {
        if ((await DeniedAsync(source, [AnyGroup], cancellation)).Count == 0)
            return false;
        try
        {
            // This request needs Describe on the cluster, in every version of Kafka.
            await source.DescribeAclsAsync(new AclBindingFilter(ResourceName: AnyGroup), cancellation);
            return false;
        }
        catch (KafkaException error) when (!error.IsRetriable)
        {
            return true;
        }
    }

    /// <summary>Every broker checks the permission first. A search for a coordinator could create its topic.</summary>
    public static Task<List<string>> DeniedAsync(
        AdminClient source, List<string> groups, CancellationToken cancellation) => source.Cluster.RetryAsync(
        async token =>
        {
            var request = new DescribeGroupsRequest { Groups = groups };
            var response = await source.Cluster.SendAsync(request, Destination.Any, default, token);
            return response.Groups.Where(group => group.ErrorCode == ErrorCode.GroupAuthorizationFailed)
                .Select(group => group.GroupId).ToList();
        },
        cancellation);
}
