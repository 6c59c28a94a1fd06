using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text.Encodings.Web;
using Platform.Connect.Java;
using Platform.Serialization.Languages;
using Platform.Sql.Types;
using Platform.Sql.Values;

namespace Platform.Sql.Formats;

/// <summary>Values as JSON. BYTES are base64, a DOUBLE is printed as in Java, and a DECIMAL keeps its scale.</summary>
internal static class JsonValues
{
    private static readonly ConditionalWeakTable<SqlType, JsonDecoder> Decoders = [];

    public static JsonWriterOptions Compact { get; } = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, SkipValidation = true };

    /// <summary>Writes a value. Times are numbers as in topics, or with <paramref name="timesAsText"/> ISO text as in the results of queries.</summary>
    public static void Write(Utf8JsonWriter writer, SqlType type, Value value, bool timesAsText = false)
    {
        switch (value.Kind)
        {
            case ValueKind.Absent or ValueKind.Null:
                writer.WriteNullValue();
                break;
            case ValueKind.Boolean:
                writer.WriteBooleanValue(value.AsBoolean());
                break;
            case ValueKind.Integer:
                writer.WriteNumberValue(value.AsInt64());
                break;
            case ValueKind.Double:
                WriteDouble(writer, value.AsDouble());
                break;
            case ValueKind.Decimal:
                writer.WriteRawValue(DecimalText.Plain(value.AsDecimal()), skipInputValidation: true);
                break;
            case ValueKind.String:
                writer.WriteStringValue(value.AsString());
                break;
            case ValueKind.Bytes:
                writer.WriteBase64StringValue(value.AsBytes().Span);
                break;
            case ValueKind.Array when type.Kind == SqlKind.Struct:
                WriteStruct(writer, type, value.AsArray().Span, timesAsText);
                break;
            case ValueKind.Array:
                WriteArray(writer, type, value.AsArray().Span, timesAsText);
                break;
            case ValueKind.Map:
                WriteMap(writer, type, value.AsMap().Span, timesAsText);
                break;
            case ValueKind.Date or ValueKind.Time or ValueKind.Timestamp when !timesAsText:
                writer.WriteNumberValue(JavaDate.ToNumber(value));
                break;
            default:
                writer.WriteStringValue(SqlValueText.Of(type, value));
                break;
        }
    }

    /// <summary>Reads a value as the format JSON does. Times may be numbers or ISO text.</summary>
    /// <exception cref="DataMismatchException">The JSON does not fit the type.</exception>
    public static Value Read(JsonElement json, SqlType type) =>
        Decoders.GetValue(type, static key => new JsonDecoder(key)).Read(JsonMarshal.GetRawUtf8Value(json));

    private static void WriteDouble(Utf8JsonWriter writer, double number)
    {
        Span<byte> text = stackalloc byte[JavaNumber.MaxLength];
        text = text[..JavaNumber.Write(number, text)];
        if (double.IsFinite(number))
            writer.WriteRawValue(text, skipInputValidation: true);
        else
            writer.WriteStringValue(text);
    }

    private static void WriteStruct(Utf8JsonWriter writer, SqlType type, ReadOnlySpan<Value> fields, bool timesAsText)
    {
        writer.WriteStartObject();
        for (var index = 0; index < fields.Length; index++)
        {
            writer.WritePropertyName(type.Fields[index].Name);
            Write(writer, type.Fields[index].Type, fields[index], timesAsText);
        }
        writer.WriteEndObject();
    }

    private static void WriteArray(Utf8JsonWriter writer, SqlType type, ReadOnlySpan<Value> items, bool timesAsText)
    {
        writer.WriteStartArray();
        foreach (var item in items)
            Write(writer, type.Item!, item, timesAsText);
        writer.WriteEndArray();
    }

    private static void WriteMap(Utf8JsonWriter writer, SqlType type, ReadOnlySpan<KeyValuePair<Value, Value>> entries, bool timesAsText)
    {
        writer.WriteStartObject();
        foreach (var (key, item) in entries)
        {
            if (key.Kind == ValueKind.String)
                writer.WritePropertyName(key.AsString());
            else
                writer.WritePropertyName(key.IsNull ? "null" : SqlValueText.Of(type.Key!, key));
            Write(writer, type.Item!, item, timesAsText);
        }
        writer.WriteEndObject();
    }
}
