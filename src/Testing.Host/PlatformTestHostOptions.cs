using Microsoft.Extensions.Logging;

namespace Platform.Testing.Host;

/// <summary>The options of a <see cref="PlatformTestHost"/>.</summary>
public sealed class PlatformTestHostOptions
{
    /// <summary>Broker configs by their Kafka names, such as <c>num.partitions</c>. The host sets the node's identity, listeners and directories.</summary>
    public IReadOnlyDictionary<string, string> BrokerConfigs { get; init; } = new Dictionary<string, string>();

    /// <summary>Receives the log of the servers. By default they log nothing. The host ignores exceptions of the loggers.</summary>
    public ILoggerFactory? LoggerFactory { get; init; }
}
