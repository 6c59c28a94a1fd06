using System.Globalization;

namespace Platform.Cluster.Configuration;

/// <content>Checks for nodes that an orchestrator formats and reconfigures without an operator (ADR 40).</content>
public static partial class BrokerConfigs
{
    /// <summary>The nodes that must be empty before the first election.</summary>
    public static readonly ConfigKey<string> QuorumInitialNodes = Group.Custom("platform.quorum.initial.nodes",
        ConfigValueTypes.Text<string>("a comma-separated list of node ids",
            text => ConfigValueTypes.Split(text).All(IsNodeId), _ => "Value must be a list of node ids"), "",
        doc: "Ids of all brokers and controllers. If set, a controller with an empty metadata log joins a running "
        + "quorum, but forms a new one only when all these nodes and all voters are running with empty metadata logs.");

    /// <summary>Whether a node rejects configs that a rolling restart cannot apply.</summary>
    public static readonly ConfigKey<bool> ConfigChangeCheckEnable = Group.Boolean(
        "platform.config.change.check.enable", false,
        "The node does not start if controller.quorum.voters or listener.security.protocol.map has changed since its "
        + "previous start.");

    private static bool IsNodeId(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out _);
}
