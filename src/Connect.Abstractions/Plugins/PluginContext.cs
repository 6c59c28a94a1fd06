using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Platform.Client;

namespace Platform.Connect;

/// <summary>What the worker offers every plugin.</summary>
/// <param name="Config">The plugin's configs. For a converter or transformation, the names have no prefix.</param>
public sealed record PluginContext(Config Config)
{
    /// <summary>The name of the connector.</summary>
    public string ConnectorName { get; init; } = "";

    /// <summary>The number of the task; 0 outside a task.</summary>
    public int TaskId { get; init; }

    /// <summary>The logger. The worker removes the connector's secrets from each message.</summary>
    public ILogger Logger { get; init; } = NullLogger.Instance;

    /// <summary>The clock.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>The options of the connector's admin client, for the cluster that the worker belongs to.</summary>
    public ClientOptions Kafka { get; init; } = new();

    /// <summary>The worker's files that connectors may use.</summary>
    public FileAccessPolicy Files { get; init; } = FileAccessPolicy.Unrestricted;

    /// <summary>Returns the worker's own access to its cluster's schema registry, or null.</summary>
    internal Func<Serialization.Registry.SchemaRegistryOptions?> ReadRegistry { get; init; } = static () => null;

    internal TaskNotices Notices { get; init; } = new();

    /// <summary>Logs a problem once, and shows it in the task's status until its subject is set to null.</summary>
    internal void SetWarning(string subject, string? message)
    {
        if (Notices.SetWarning(subject, message) && message is not null)
            Logger.LogWarning("{Warning}", message);
    }
}
