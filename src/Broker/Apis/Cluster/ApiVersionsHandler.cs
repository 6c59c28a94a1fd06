using Platform.Broker.Metadata;
using Platform.Broker.Network;
using Platform.Client.Network;

namespace Platform.Broker.Apis.Cluster;

/// <summary>ApiVersions (key 18): what this listener serves. Clients choose their code paths from these ranges alone.</summary>
/// <remarks>v3 client software and features (KIP-511, KIP-584) · v4 features from level 0 · v5 expected cluster and node (KIP-1242).</remarks>
internal sealed class ApiVersionsHandler(ApiHandlerTable table, MetadataCache metadata)
    : IApiHandler<ApiVersionsRequest, ApiVersionsResponse>
{
    // Keys from this one on are Platform's own.
    private const short FirstExtensionKey = (short)ApiKey.ListDeletedTopics;

    // Made at the first request, when the table is complete; every connection begins with one.
    private List<ApiVersionsResponse.ApiVersion>? _brokerApis;
    private List<ApiVersionsResponse.ApiVersion>? _controllerApis;

    public ValueTask<ApiVersionsResponse?> HandleAsync(ApiVersionsRequest request, RequestContext context)
    {
        var connection = context.Connection;
        // The one thing that every client understands before it has logged in.
        if (connection.Login is { Failure: not null })
            return new(new ApiVersionsResponse { ErrorCode = ErrorCode.SaslAuthenticationFailed });
        var response = new ApiVersionsResponse { ErrorCode = Check(request, context) };
        if (response.ErrorCode == ErrorCode.None && context.ApiVersion >= 3)
        {
            connection.ClientSoftwareName = request.ClientSoftwareName;
            connection.ClientSoftwareVersion = request.ClientSoftwareVersion;
        }
        // Others get the bytes that Kafka sends.
        var isOwnClient = request.ClientSoftwareName == BrokerConnection.SoftwareName;
        // After this response, librdkafka would ask no other bootstrap broker for metadata. Platform's clients do.
        if (metadata.IsOutOfService && !connection.IsController && !isOwnClient)
            throw new DisconnectException("this broker serves no partition because its disk is stalled");
        var showsExtensions = !connection.IsController && isOwnClient;
        response.ChecksExpectedRecords = showsExtensions;
        response.SupportsRestore = showsExtensions;
        var apis = connection.IsController ? _controllerApis ??= Apis(true) : _brokerApis ??= Apis(false);
        response.ApiKeys = isOwnClient ? apis : apis.FindAll(static api => api.ApiKey < FirstExtensionKey);
        AddFeatures(response, context.ApiVersion);
        return new(response);
    }

    private ErrorCode Check(ApiVersionsRequest request, RequestContext context)
    {
        if (context.ApiVersion >= 3
            && !(IsSoftwareName(request.ClientSoftwareName) && IsSoftwareName(request.ClientSoftwareVersion)))
            return ErrorCode.InvalidRequest;
        if (request.ClusterId is null != request.NodeId < 0)
            return ErrorCode.InvalidRequest;
        var misrouted = request.ClusterId is not null && !context.Connection.IsController
            && (request.ClusterId != metadata.ClusterId || request.NodeId != metadata.NodeId);
        return misrouted ? ErrorCode.RebootstrapRequired : ErrorCode.None;
    }

    private List<ApiVersionsResponse.ApiVersion> Apis(bool onController) =>
    [
        .. from entry in table.Entries
           where onController ? entry.Info.OnController : entry.Info.OnBroker
           select new ApiVersionsResponse.ApiVersion
           {
               ApiKey = (short)entry.Info.Key,
               // librdkafka stops producing with new batches unless 0 is listed (KAFKA-18659); 0 to 2 still close.
               MinVersion = entry.Info.Key == ApiKey.Produce ? (short)0 : entry.LowestVersion,
               MaxVersion = entry.HighestVersion,
           },
    ];

    private void AddFeatures(ApiVersionsResponse response, short version)
    {
        foreach (var feature in metadata.SupportedFeatures)
            if (version >= 4 || feature.MinVersion > 0)
                response.SupportedFeatures.Add(new() { Name = feature.Name, MinVersion = feature.MinVersion, MaxVersion = feature.MaxVersion });
        response.FinalizedFeaturesEpoch = metadata.FeaturesEpoch;
        foreach (var (name, level) in metadata.FinalizedFeatures)
            response.FinalizedFeatures.Add(new() { Name = name, MaxVersionLevel = level, MinVersionLevel = level });
    }

    private static bool IsSoftwareName(string name) => name is [var first, ..] and [.., var last]
        && char.IsAsciiLetterOrDigit(first) && char.IsAsciiLetterOrDigit(last) && name.All(static one => char.IsAsciiLetterOrDigit(one) || one is '-' or '.');
}
