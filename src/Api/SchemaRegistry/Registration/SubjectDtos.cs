using System.Text.Json.Serialization;
using Platform.Api.SchemaRegistry.Storage;
using Platform.Serialization.Languages;
using Platform.Serialization.Schemas;

namespace Platform.Api.SchemaRegistry.Registration;

/// <summary>A schema to register, look up or check.</summary>
/// <param name="Schema">The text; of Protobuf also a FileDescriptorProto in base64.</param>
/// <param name="SchemaType">AVRO, JSON or PROTOBUF; AVRO when absent.</param>
/// <param name="References">Schemas that it uses.</param>
/// <param name="Metadata">What it says about itself.</param>
/// <param name="RuleSet">Rules for serializers.</param>
/// <param name="Version">The version that it must get; only in IMPORT mode another one than the next.</param>
/// <param name="Id">The id that it must get; only in IMPORT mode.</param>
/// <param name="SchemaTagsToAdd">Tags to write into the schema before it is registered.</param>
/// <param name="SchemaTagsToRemove">Tags to take out of it.</param>
/// <param name="PropagateSchemaTags">Take over the tags of the latest version, where its parts are still there.</param>
internal sealed record RegisterSchemaRequest(
    string? Schema, string? SchemaType = null, IReadOnlyList<SchemaReference>? References = null,
    SchemaMetadata? Metadata = null, RuleSet? RuleSet = null, int? Version = null, int? Id = null,
    IReadOnlyList<SchemaTags>? SchemaTagsToAdd = null, IReadOnlyList<SchemaTags>? SchemaTagsToRemove = null,
    bool? PropagateSchemaTags = null)
{
    [JsonIgnore]
    public bool ChangesTags =>
        SchemaTagsToAdd is { Count: > 0 } || SchemaTagsToRemove is { Count: > 0 } || PropagateSchemaTags == true;
}

/// <summary>What was registered. Older clients read the id, newer ones the GUID as well.</summary>
internal sealed record RegisterSchemaResponse(
    int Id, int Version, Guid Guid, string SchemaType, IReadOnlyList<SchemaReference>? References,
    SchemaMetadata? Metadata, RuleSet? RuleSet, string Schema, long Ts)
{
    public static RegisterSchemaResponse From(StoredSchema schema, string text) => new(schema.Id, schema.Version,
        schema.Guid, schema.SchemaType, schema.References.Count == 0 ? null : schema.References, schema.Metadata,
        schema.Rules, text, schema.TimestampMs);
}

/// <summary>A version of a subject.</summary>
internal sealed record SubjectSchemaResponse(
    string Subject, int Version, int Id, Guid Guid, string SchemaType, IReadOnlyList<SchemaReference>? References,
    SchemaMetadata? Metadata, RuleSet? RuleSet, string Schema, bool? Deleted, long Ts)
{
    /// <summary>Tagged records and fields, when they were asked for.</summary>
    public IReadOnlyList<SchemaTags>? SchemaTags { get; init; }

    /// <summary>Other names of the subject, when a list was asked for them.</summary>
    public IReadOnlyList<string>? Aliases { get; init; }

    /// <summary>Topics that the subject is bound to, when a list was asked for some kind of them.</summary>
    public IReadOnlyList<Association>? Associations { get; init; }

    public static SubjectSchemaResponse From(StoredSchema schema) => From(schema, schema.Text);

    /// <summary>With the text in another form than the stored one.</summary>
    public static SubjectSchemaResponse From(StoredSchema schema, string text) => new(
        schema.Subject, schema.Version, schema.Id, schema.Guid, schema.SchemaType,
        schema.References.Count == 0 ? null : schema.References, schema.Metadata, schema.Rules, text,
        schema.Deleted ? true : null, schema.TimestampMs);
}

/// <summary>Tags, metadata and rules to change; the schema with them becomes a new version.</summary>
internal sealed record ModifyTagsRequest(
    int? NewVersion = null, IReadOnlyList<SchemaTags>? TagsToAdd = null, IReadOnlyList<SchemaTags>? TagsToRemove = null,
    SchemaMetadata? Metadata = null, RuleSet? RuleSet = null, RuleSet? RulesToMerge = null,
    IReadOnlyList<string>? RulesToRemove = null);
