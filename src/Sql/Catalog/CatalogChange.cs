using System.Text.Json.Serialization;
using Platform.Sql.Types;

namespace Platform.Sql.Catalog;

internal sealed record CustomType(string Name, SqlType Type);

/// <summary>The effect of one statement on the catalog. It is fully resolved, so replaying it needs neither the cluster nor the registry.</summary>
internal sealed record CatalogChange
{
    /// <summary>A stream or table to add or replace.</summary>
    public SourceDefinition? Source { get; init; }

    /// <summary>A query to add or replace.</summary>
    public QueryDefinition? Query { get; init; }

    public CustomType? Type { get; init; }

    public string? DroppedSource { get; init; }

    public string? DroppedType { get; init; }

    public IReadOnlyList<string>? TerminatedQueries { get; init; }

    public IReadOnlyList<string>? PausedQueries { get; init; }

    public IReadOnlyList<string>? ResumedQueries { get; init; }

    public static CatalogChange FromJson(ReadOnlySpan<byte> json) =>
        JsonSerializer.Deserialize(json, CatalogJson.Default.CatalogChange) ?? throw new JsonException("A catalog change cannot be null.");

    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, CatalogJson.Default.CatalogChange);
}

// Each level of a STRUCT takes three levels of JSON.
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UseStringEnumConverter = true, MaxDepth = 1_000,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(CatalogChange))]
internal sealed partial class CatalogJson : JsonSerializerContext;
