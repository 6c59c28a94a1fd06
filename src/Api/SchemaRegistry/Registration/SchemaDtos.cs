using Platform.Serialization.Languages;
using Platform.Serialization.Schemas;

namespace Platform.Api.SchemaRegistry.Registration;

/// <summary>A schema found by its id.</summary>
internal sealed record SchemaByIdResponse(
    string? Subject, int? Version, Guid Guid, string SchemaType, IReadOnlyList<SchemaReference>? References,
    SchemaMetadata? Metadata, RuleSet? RuleSet, string Schema, int? MaxId, long Ts)
{
    /// <summary>The tagged records and fields. Present only if requested.</summary>
    public IReadOnlyList<SchemaTags>? SchemaTags { get; init; }

    public static SchemaByIdResponse From(StoredSchema schema, string text, bool withSubject, int? maxId) => new(
        withSubject ? schema.Subject : null, withSubject ? schema.Version : null, schema.Guid, schema.SchemaType,
        schema.References.Count == 0 ? null : schema.References, schema.Metadata, schema.Rules, text, maxId,
        schema.TimestampMs);
}

/// <summary>A schema id and its context.</summary>
internal sealed record ContextId(string Context, int Id);

/// <summary>A subject version that uses a schema.</summary>
internal sealed record SubjectVersion(string Subject, int Version);
