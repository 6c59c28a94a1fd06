using System.Globalization;

namespace Platform.Broker.Apis.Configs;

/// <summary>Checks what only the broker itself can know of its settings, before they go to the controller.</summary>
internal sealed class OwnSettings(NodeConfig node)
{
    private readonly string _name = node.Id.ToString(CultureInfo.InvariantCulture);

    /// <summary>Why this broker cannot have these values; null when it can, and for the settings of others.</summary>
    public string? Problem(sbyte resourceType, string resourceName, IEnumerable<(string Name, string? Value)> values)
    {
        if (resourceType != (sbyte)ConfigResourceType.Broker || resourceName != _name)
            return null;
        return values.Where(setting => setting.Value is not null).Select(setting => Problem(setting.Name, setting.Value!))
            .FirstOrDefault(problem => problem is not null);
    }

    private string? Problem(string name, string value)
    {
        if (name == BrokerConfigs.CordonedLogDirs.Name)
            return CordonedDirectories.Problem(BrokerConfigs.CordonedLogDirs.Parse(value), node.LogDirs) is { } problem ? $"{name} {problem}" : null;
        var key = ListenerSettings.KeyOf(name);
        return (key == BrokerConfigs.SslKeystoreLocation || key == BrokerConfigs.SslTruststoreLocation) && !File.Exists(value)
            ? $"{name} refers to {value}, which does not exist on broker {_name} or is not readable" : null;
    }
}
