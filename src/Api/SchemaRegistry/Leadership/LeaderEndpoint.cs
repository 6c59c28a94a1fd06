using System.Text.Json.Serialization;

namespace Platform.Api.SchemaRegistry.Leadership;

/// <summary>The leader of the schema registry instances.</summary>
/// <param name="Leader">The base URL of the leader. Absent while there is no leader.</param>
/// <param name="IsLeader">Whether this instance is the leader.</param>
internal sealed record LeaderResponse(string? Leader, [property: JsonPropertyName("is_leader")] bool IsLeader);

internal static class LeaderEndpoint
{
    public static RouteGroupBuilder MapLeader(this RouteGroupBuilder registry)
    {
        registry.MapGet("/v1/metadata/leader", Get).WithName("getLeader").WithTags("Server Metadata (v1)")
            .WithSummary("Get the leader, which is the registry instance that handles writes");
        return registry;
    }

    private static RegistryAnswer<LeaderResponse> Get(RegistryLeadership leadership) =>
        new(new LeaderResponse(leadership.Leader?.Url, leadership.IsLeader));
}
