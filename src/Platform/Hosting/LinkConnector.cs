using Platform.Client.Configuration;
using Platform.Connect.Rest;
using Platform.Connectors.Links;

namespace Platform.Hosting;

/// <summary>How a cluster link is stored as a connector. The commands and the REST proxy share this.</summary>
internal static class LinkConnector
{
    public const string ClusterPrefix = "source.cluster.";

    public static Dictionary<string, string> NewConfig(string link) => new()
    {
        ["name"] = link,
        ["connector.class"] = ClusterLinkConnector.ClassName,
    };

    /// <summary>The connector's name for a client property of the source or of its registry.</summary>
    public static string NameOfSourceProperty(string property) =>
        (PropertyGroups.Of(property) == PropertyGroup.Registry ? "source." : ClusterPrefix) + property;

    /// <summary>A worker of another cluster would copy the topics there.</summary>
    public static async Task<bool> IsWorkerOfAsync(
        ConnectClient connect, AdminClient target, CancellationToken cancellation) =>
        (await connect.GetServerInfoAsync(cancellation)).KafkaClusterId
        == (await target.DescribeClusterAsync(cancellation)).ClusterId;

    /// <summary>The connectors that are links, by name.</summary>
    public static async Task<Dictionary<string, ExpandedConnector>> ListAsync(
        ConnectClient connect, CancellationToken cancellation) =>
        (await connect.ListAsync(cancellation))
        .Where(one => one.Value.Info is { } info
            && ConnectClient.ClassOf(info.Config) == ClusterLinkConnector.ClassName)
        .ToDictionary();
}
