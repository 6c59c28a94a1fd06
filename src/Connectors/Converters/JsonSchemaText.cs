using System.Runtime.InteropServices;
using System.Text.Json;
using Platform.Connect.Mappings;

namespace Platform.Connectors.Converters;

/// <summary>A Connect schema as the <c>schema</c> member of JsonConverter's envelope.</summary>
internal static class JsonSchemaText
{
    private static readonly EnvelopeSchemaReader Reader = new(ReadDefault);

    public static void Write(JsonOutput output, Schema? schema, bool writesDecimalsAsNumbers, string? field = null)
    {
        if (schema is null)
        {
            output.Raw("null"u8);
            return;
        }
        output.Raw($"{{\"type\":\"{EnvelopeSchemaReader.TypeNames[(int)schema.Type]}\",");
        WriteMembers(output, schema, writesDecimalsAsNumbers);
        output.Raw(schema.IsOptional ? "\"optional\":true,"u8 : "\"optional\":false,"u8);
        WriteText(output, "name", schema.Name);
        if (schema.Version is { } version)
            output.Raw(string.Create(CultureInfo.InvariantCulture, $"\"version\":{version},"));
        WriteText(output, "doc", schema.Doc);
        if (schema.Parameters.Count > 0)
        {
            output.Raw("\"parameters\":{"u8);
            foreach (var (name, value) in schema.Parameters)
                WriteText(output, name, value);
            output.Close('}');
            output.Raw(',');
        }
        if (!schema.Default.IsNull)
        {
            output.Raw("\"default\":"u8);
            new JsonDataWriter(output, NullDefaults.Never, writesDecimalsAsNumbers).Write(new JsonLayout(schema, field), schema.Default);
            output.Raw(',');
        }
        WriteText(output, "field", field);
        output.Close('}');
    }

    /// <summary>Reads a schema. JSON's null stands for no schema.</summary>
    /// <exception cref="DataException">The schema is invalid.</exception>
    public static Schema? Read(ReadOnlySpan<byte> json)
    {
        try
        {
            return Reader.Read(JsonElement.Parse(json, new JsonDocumentOptions { MaxDepth = ValueLimits.MaxDepth }));
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            throw new DataException($"The schema is not valid JSON, or is nested deeper than {ValueLimits.MaxDepth} levels.");
        }
    }

    private static void WriteMembers(JsonOutput output, Schema schema, bool writesDecimalsAsNumbers)
    {
        void WriteSchema(ReadOnlySpan<byte> label, Schema? member, string? field = null)
        {
            output.Raw(label);
            Write(output, member, writesDecimalsAsNumbers, field);
            output.Raw(',');
        }

        switch (schema.Type)
        {
            case SchemaType.Array:
                WriteSchema("\"items\":"u8, schema.ValueSchema);
                break;
            case SchemaType.Map:
                WriteSchema("\"keys\":"u8, schema.KeySchema);
                WriteSchema("\"values\":"u8, schema.ValueSchema);
                break;
            case SchemaType.Struct:
                output.Raw("\"fields\":["u8);
                foreach (var field in schema.Fields)
                    WriteSchema([], field.Schema, field.Name);
                output.Close(']');
                output.Raw(',');
                break;
        }
    }

    private static void WriteText(JsonOutput output, string name, string? text)
    {
        if (text is null)
            return;
        output.String(name);
        output.Raw(':');
        output.String(text);
        output.Raw(',');
    }

    private static Value ReadDefault(JsonElement json, Schema schema) =>
        new JsonDataReader(NullDefaults.Never).Read(new JsonLayout(schema), JsonMarshal.GetRawUtf8Value(json));
}
