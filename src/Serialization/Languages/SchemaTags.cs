namespace Platform.Serialization.Languages;

/// <summary>Tags of one part of a schema.</summary>
internal sealed record SchemaTags(SchemaEntity? SchemaEntity, IReadOnlyList<string>? Tags);

/// <summary>A part of a schema: a record or a field, by its path.</summary>
internal sealed record SchemaEntity(string? EntityPath, string? EntityType = null)
{
    public const string Record = "sr_record";
    public const string Field = "sr_field";
}
