using Platform.Api.Http;
using Platform.Connect.Herding;
using Platform.Connect.Rest;
using Platform.Connect.Workers;

namespace Platform.Connect.Server;

/// <summary>Reads, changes and resets the offsets of a connector.</summary>
internal static class OffsetEndpoints
{
    public static void MapOffsets(this RouteGroupBuilder connector)
    {
        connector.MapGet("/offsets", GetAsync).WithName("getOffsets").WithSummary("Get the offsets of a connector");
        connector.MapPatch("/offsets", AlterAsync).WithName("alterConnectorOffsets").Accepts<ConnectorOffsetList>(MediaTypes.Json)
            .WithSummary("Change offsets of a stopped connector");
        connector.MapDelete("/offsets", ResetAsync).WithName("resetConnectorOffsets").WithSummary("Reset all offsets of a stopped connector");
    }

    private static async Task<ConnectorOffsetList> GetAsync(ConnectorName connector, OffsetOperations operations, CancellationToken cancellation)
    {
        var offsets = await operations.ReadAsync(connector.Value, cancellation);
        var entries = offsets.Select(offset => new ConnectorOffset(JsonOf(offset.Key), JsonOf(offset.Value)));
        return new ConnectorOffsetList([.. entries.OrderBy(entry => entry.Partition.GetRawText(), StringComparer.Ordinal)]);
    }

    private static async Task<OperationMessage> AlterAsync(HttpContext context, ConnectorName connector, OffsetOperations operations)
    {
        var offsets = await RequestBody.ReadAsync(context, ReadOffsets);
        return new OperationMessage(await operations.AlterAsync(connector.Value, offsets, context.RequestAborted));
    }

    private static async Task<OperationMessage> ResetAsync(ConnectorName connector, OffsetOperations operations, CancellationToken cancellation) =>
        new(await operations.AlterAsync(connector.Value, offsets: null, cancellation));

    private static JsonElement JsonOf(OffsetMap map) => JsonElement.Parse(JavaJson.Write(map));

    private static Dictionary<OffsetMap, OffsetMap?> ReadOffsets(JsonElement json)
    {
        var offsets = new Dictionary<OffsetMap, OffsetMap?>();
        if (json.ValueKind != JsonValueKind.Object || !json.TryGetProperty("offsets", out var entries) || entries.ValueKind != JsonValueKind.Array)
            return offsets;
        foreach (var entry in entries.EnumerateArray())
        {
            // A misspelled "offset" must not reset the partition.
            if (entry.ValueKind != JsonValueKind.Object || !entry.TryGetProperty("partition", out var partition)
                || !entry.TryGetProperty("offset", out var offset))
                throw new FormatException("Each entry of offsets must be an object with a partition and an offset. An offset of null resets the partition.");
            offsets[JavaJson.ReadOffsetMap(partition)] = offset.ValueKind == JsonValueKind.Null ? null : JavaJson.ReadOffsetMap(offset);
        }
        return offsets;
    }
}
