using System.Text.Json.Serialization;

namespace Platform.Connect.Rest;

/// <summary>The bodies of the REST API, for the server and for its clients.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(ServerInfo))]
[JsonSerializable(typeof(WorkerHealth))]
[JsonSerializable(typeof(CreateConnectorRequest))]
[JsonSerializable(typeof(IReadOnlyDictionary<string, ExpandedConnector>))]
[JsonSerializable(typeof(IReadOnlyDictionary<string, ActiveTopicsInfo>))]
[JsonSerializable(typeof(IReadOnlyList<TaskInfo>))]
[JsonSerializable(typeof(ConnectorOffsetList))]
[JsonSerializable(typeof(SignalRequest))]
[JsonSerializable(typeof(SignalResult))]
[JsonSerializable(typeof(OperationMessage))]
[JsonSerializable(typeof(IReadOnlyList<PluginSummary>))]
[JsonSerializable(typeof(IReadOnlyList<ConfigKeyInfo>))]
[JsonSerializable(typeof(ConfigInfos))]
[JsonSerializable(typeof(IReadOnlyDictionary<string, LoggerInfo>))]
[JsonSerializable(typeof(LoggerLevelRequest))]
internal sealed partial class ConnectJson : JsonSerializerContext;
