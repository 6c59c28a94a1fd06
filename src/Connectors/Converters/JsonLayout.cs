using System.Text;
using Platform.Connect.Mappings;

namespace Platform.Connectors.Converters;

/// <summary>A schema with everything that reading and writing JSON need for each record computed in advance.</summary>
internal sealed class JsonLayout
{
    public JsonLayout(Schema schema, string? field = null)
    {
        Schema = schema;
        Field = field;
        Kind = SchemaRules.KindOf(schema);
        Scale = Kind == ValueKind.Decimal ? SchemaRules.ScaleOf(schema) : 0;
        Keys = schema.KeySchema is null ? null : new JsonLayout(schema.KeySchema, field);
        Values = schema.ValueSchema is null ? null : new JsonLayout(schema.ValueSchema, field);
        Fields = [.. schema.Fields.Select(member => new JsonLayout(member.Schema, member.Name))];
        IsChangeSource = field == "source" && schema.Name?.StartsWith("io.debezium.", StringComparison.Ordinal) == true;
        Utf8Name = Encoding.UTF8.GetBytes(field ?? "");
        var label = new JsonOutput();
        label.String(field);
        label.Raw(':');
        Label = label.Written.ToArray();
    }

    public Schema Schema { get; }

    /// <summary>The name of the closest enclosing field; null at the top.</summary>
    public string? Field { get; }

    public byte[] Utf8Name { get; }

    /// <summary>The quoted name of the field and the colon.</summary>
    public byte[] Label { get; }

    public ValueKind Kind { get; }

    public int Scale { get; }

    public JsonLayout? Keys { get; }

    public JsonLayout? Values { get; }

    public JsonLayout[] Fields { get; }

    /// <summary>Whether this is the <c>source</c> struct of a change event.</summary>
    public bool IsChangeSource { get; }

    /// <summary>The struct that was last written here, and its JSON if it has been written twice in a row.</summary>
    public (StructValue? Value, byte[]? Json) LastWritten { get; set; }
}
