using System.Text.Json;
using System.Text.Json.Nodes;
using Platform.Dashboard.Monitoring;
using Platform.Sql.Remote;

namespace Platform.Dashboard.Features.Sql;

/// <summary>Reads typed values from the entities that a SQL server returns.</summary>
internal static class SqlEntities
{
    /// <summary>The items of all lists with this field name.</summary>
    public static List<T> ListOf<T>(this JsonArray entities, string field) =>
        [.. entities.OfType<JsonObject>().SelectMany(entity => Read<List<T>>(entity[field]) ?? [])];

    public static T? Read<T>(JsonNode? node)
    {
        try
        {
            return node.Deserialize<T>(EntityText.Json);
        }
        catch (JsonException error)
        {
            throw new SqlRequestException($"the response of {SqlConnection.Server} has an unexpected form: {error.Message}", inner: error);
        }
    }
}
