using System.Text.Json.Serialization;
using Platform.Api.SchemaRegistry.Storage;
using Platform.Serialization.Languages;
using Platform.Serialization.Schemas;

namespace Platform.Api.SchemaRegistry.Registration;

/// <summary>A schema to register, look up or check.</summary>
/// <param name="Schema">The schema text. For Protobuf, a FileDescriptorProto in base64 is also accepted.</param>
/// <param name="SchemaType">AVRO, JSON or PROTOBUF. The default is AVRO.</param>
/// <param name="References">The schemas that this schema references.</param>
/// <param name="Metadata">The metadata of the schema.</param>
/// <param name="RuleSet">Rules for serializers.</param>
/// <param name="Version">The version to assign. Outside IMPORT mode, it must be the next version.</param>
/// <param name="Id">The id to assign. Allowed only in IMPORT mode.</param>
/// <param name="SchemaTagsToAdd">Tags to write into the schema before it is registered.</param>
/// <param name="SchemaTagsToRemove">Tags to remove from the schema.</param>
/// <param name="PropagateSchemaTags">Copy the tags of the latest version to the records and fields that still exist.</param>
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

/// <summary>The registered schema, with its id and GUID.</summary>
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
    /// <summary>The tagged records and fields. Present only if requested.</summary>
    public IReadOnlyList<SchemaTags>? SchemaTags { get; init; }

    /// <summary>The aliases of the subject. Present only if requested.</summary>
    public IReadOnlyList<string>? Aliases { get; init; }

    /// <summary>The associations of the subject. Present only if requested.</summary>
    public IReadOnlyList<Association>? Associations { get; init; }

    public static SubjectSchemaResponse From(StoredSchema schema) => From(schema, schema.Text);

    /// <summary>With the text in another form than the stored one.</summary>
    public static SubjectSchemaResponse From(StoredSchema schema, string text) => new(
        schema.Subject, schema.Version, schema.Id, schema.Guid, schema.SchemaType,
        schema.References.Count == 0 ? null : schema.References, schema.Metadata, schema.Rules, text,
        schema.Deleted ? true : null, schema.TimestampMs);
}

/// <summary>Changes to tags, metadata and rules, which are registered as a new version.</summary>
internal sealed record ModifyTagsRequest(
    int? NewVersion = null, IReadOnlyList<SchemaTags>? TagsToAdd = null, IReadOnlyList<SchemaTags>? TagsToRemove = null,
    SchemaMetadata? Metadata = null, RuleSet? RuleSet = null, RuleSet? RulesToMerge = null,
    IReadOnlyList<string>? RulesToRemove = null);
