using System.Globalization;
using Platform.Broker.Observability;
using Platform.Cluster.Controller;
using Entry = Platform.Protocol.Messages.DescribeConfigsResponse.DescribeConfigsResourceResult;
using Resource = Platform.Protocol.Messages.IncrementalAlterConfigsRequest.AlterConfigsResource;

namespace Platform.Broker.Apis.Configs;

/// <summary>Levels of this node's loggers as settings (KIP-412). They belong to the process: nothing is stored, and a restart
/// brings the first ones back.</summary>
/// <param name="nodeId">Number of this node.</param>
/// <param name="logging">Where its lines go; only <see cref="LogLevels"/> can be changed.</param>
internal sealed class LoggerSettings(int nodeId, ILoggerFactory logging)
{
    private const sbyte Set = 0;
    private const sbyte Delete = 1;

    private readonly LogLevels? _levels = logging as LogLevels;

    /// <summary>Every logger and its level.</summary>
    public IEnumerable<Entry> Describe() => (_levels?.All ?? []).Select(logger => new Entry
    {
        Name = logger.Key,
        Value = LogLevels.ByName.FirstOrDefault(level => level.Value == logger.Value).Key,
        ConfigSource = (sbyte)ConfigSource.DynamicBrokerLogger,
    });

    /// <summary>Changes levels, all that are named or none.</summary>
    public ApiError? Alter(Resource resource, bool validateOnly)
    {
        if ((CheckNode(resource.ResourceName) ?? resource.Configs.Select(config =>
            Check(config.Name, config.Value, config.ConfigOperation)).FirstOrDefault(error => error is not null)) is { } problem)
            return problem;
        foreach (var config in validateOnly ? [] : resource.Configs)
            _levels!.Set(config.Name, config.ConfigOperation == Set ? LogLevels.ByName[config.Value!] : null);
        return null;
    }

    /// <summary>Null for the name of this node.</summary>
    private ApiError? CheckNode(string name) =>
        !int.TryParse(name, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var id)
            ? Refused($"Node id must be an integer, but it is: {name}")
            : id != nodeId ? Refused($"Unexpected node id. Expected {nodeId}, but received {id}") : null;

    private ApiError? Check(string name, string? level, sbyte operation)
    {
        if (operation is not (Set or Delete))
            return Refused($"{Name(operation)} is not allowed for the BROKER_LOGGER resource");
        if (operation == Set && level is null)
            return Refused($"Null value not supported for : {name}");
        if (_levels?.Contains(name) != true)
            return new ApiError(ErrorCode.InvalidConfig, $"Logger {name} does not exist!");
        if (operation == Delete)
            return name == LogLevels.Root ? Refused("Removing the log level of the root logger is not allowed") : null;
        return LogLevels.ByName.ContainsKey(level!) ? null : new ApiError(ErrorCode.InvalidConfig, $"Cannot set the log level of {name} to "
            + $"{level} as it is not a supported log level. Valid log levels are {string.Join(", ", LogLevels.ByName.Keys)}");
    }

    private static string Name(sbyte operation) => operation switch
    {
        2 => "APPEND operation",
        3 => "SUBTRACT operation",
        _ => $"Unknown operation type {operation}",
    };

    private static ApiError Refused(string message) => new(ErrorCode.InvalidRequest, message);
}
