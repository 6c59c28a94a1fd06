using System.Globalization;

namespace Platform.Broker.Apis.Configs;

/// <summary>Checks what only the broker itself can know of its settings, before they go to the controller.</summary>
/// <param name="node">This broker.</param>
/// <param name="reportCordon">Returns when the controller knows which directories are cordoned.</param>
internal sealed class OwnSettings(NodeConfig node, Func<Task>? reportCordon = null)
{
    private readonly string _name = node.Id.ToString(CultureInfo.InvariantCulture);

    /// <summary>Why this broker cannot have these values; null when it can, and for the settings of others.</summary>
    public string? Problem(sbyte resourceType, string resourceName, IEnumerable<(string Name, string? Value)> values)
    {
        if (!IsOwn(resourceType, resourceName))
            return null;
        return values.Where(setting => setting.Value is not null).Select(setting => Problem(setting.Name, setting.Value!))
            .FirstOrDefault(problem => problem is not null);
    }

    /// <summary>Waits until a change of these resources is in effect. A client that has cordoned or uncordoned this broker
    /// expects the controller to place its next topic accordingly.</summary>
    public Task WhenEffectiveAsync(IEnumerable<(sbyte Type, string Name)> changed) =>
        reportCordon is not null && changed.Any(resource => IsOwn(resource.Type, resource.Name))
            ? reportCordon()
            : Task.CompletedTask;

    private bool IsOwn(sbyte resourceType, string resourceName) =>
        resourceType == (sbyte)ConfigResourceType.Broker && resourceName == _name;

    private string? Problem(string name, string value)
    {
        if (name == BrokerConfigs.CordonedLogDirs.Name)
            return CordonedDirectories.Problem(BrokerConfigs.CordonedLogDirs.Parse(value), node.LogDirs) is { } problem ? $"{name} {problem}" : null;
        var key = ListenerSettings.KeyOf(name);
        return (key == BrokerConfigs.SslKeystoreLocation || key == BrokerConfigs.SslTruststoreLocation) && !File.Exists(value)
            ? $"{name} refers to {value}, which does not exist on broker {_name} or is not readable" : null;
    }
}
