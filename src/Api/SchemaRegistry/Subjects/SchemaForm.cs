using Microsoft.AspNetCore.Mvc;
using Platform.Api.SchemaRegistry.Registration;
using Platform.Serialization.Languages;
using Platform.Serialization.Schemas;

namespace Platform.Api.SchemaRegistry.Subjects;

/// <summary>The form in which a caller wants a schema.</summary>
internal sealed class SchemaForm
{
    private const string Qualified = "qualified";

    /// <summary>resolved, serialized or ignore_extensions, where the schema's language knows it.</summary>
    [FromQuery(Name = "format")]
    public string? Format { get; init; }

    /// <summary>"qualified" shows the subjects of references with their context.</summary>
    [FromQuery(Name = "referenceFormat")]
    public string? ReferenceFormat { get; init; }

    /// <summary>Tags whose records and fields are listed; * for all.</summary>
    [FromQuery(Name = "findTags")]
    public string[]? FindTags { get; init; }

    /// <summary>True for the form in which schemas are stored.</summary>
    public bool IsPlain => string.IsNullOrEmpty(Format) && string.IsNullOrEmpty(ReferenceFormat)
        && FindTags is null or { Length: 0 };

    /// <summary>The schema with its references as they are wanted; its text stays.</summary>
    public StoredSchema Refer(StoredSchema schema)
    {
        if (!string.Equals(ReferenceFormat, Qualified, StringComparison.OrdinalIgnoreCase))
            return schema;
        var context = SubjectNames.ContextOf(schema.Subject);
        return schema with
        {
            References = [.. schema.References.Select(
                one => one with { Subject = SubjectNames.Qualify(context, one.Subject) })],
        };
    }

    public string Text(SchemaParser parser, StoredSchema schema) => parser.Format(schema, Format);

    /// <summary>The tagged parts that are asked for; null when none are.</summary>
    public IReadOnlyList<SchemaTags>? Tags(SchemaParser parser, StoredSchema schema) =>
        FindTags is not { Length: > 0 } wanted ? null
            : parser.OpenTags(schema.SchemaType, schema.Text).Find(wanted) is { Count: > 0 } found ? found : null;
}
