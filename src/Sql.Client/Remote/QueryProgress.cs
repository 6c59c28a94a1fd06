using System.Text.Json.Nodes;

namespace Platform.Sql.Remote;

/// <summary>How much of its input a query without EMIT has read. Both numbers count offsets.</summary>
internal sealed record QueryProgress(long Read, long Total)
{
    /// <summary>Returns null for another item of a result.</summary>
    public static QueryProgress? Of(JsonNode item) => item is JsonObject && item["progress"] is { } progress
        ? new((long)progress["read"]!, (long)progress["total"]!)
        : null;

    public JsonObject ToItem() => new() { ["progress"] = new JsonObject { ["read"] = Read, ["total"] = Total } };

    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture, $"Read {Read:N0} of {Total:N0} offsets ({100 * Read / Math.Max(1, Total)}%)");
}
