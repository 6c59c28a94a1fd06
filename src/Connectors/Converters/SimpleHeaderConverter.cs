using System.Text;
using System.Text.Unicode;
using Platform.Connect.Java;

namespace Platform.Connectors.Converters;

/// <summary>Writes headers as text, and infers their types when it reads them.</summary>
[Plugin("org.apache.kafka.connect.storage.SimpleHeaderConverter")]
public sealed class SimpleHeaderConverter : Plugin, IHeaderConverter
{
    /// <inheritdoc/>
    public void ConfigureForHeaders(PluginContext context)
    {
    }

    /// <inheritdoc/>
    public byte[]? FromConnectHeader(string topic, ConnectHeader header) =>
        header.Data.Value.IsNull ? null : Encoding.UTF8.GetBytes(TextOf(header.Data.Value));

    /// <inheritdoc/>
    public SchemaAndValue ToConnectHeader(string topic, string name, ReadOnlyMemory<byte>? bytes)
    {
        if (bytes is not { } present)
            return SchemaAndValue.Null;
        // Decoding would corrupt a binary header.
        return Utf8.IsValid(present.Span) ? LiteralParser.Parse(Encoding.UTF8.GetString(present.Span)) : new(Schema.Bytes, present.ToArray());
    }

    /// <summary>Prints a value as Kafka's Values.convertToString does.</summary>
    internal static string TextOf(Value value) => value.Kind switch
    {
        ValueKind.Date or ValueKind.Time or ValueKind.Timestamp => JavaDate.ToIsoText(value),
        ValueKind.Array => $"[{string.Join(',', value.AsArray().ToArray().Select(Embedded))}]",
        ValueKind.Map => TextOf(value.AsMap().ToArray()),
        ValueKind.Struct => TextOf(value.AsStruct().ToEntries()),
        _ => JavaText.Of(value),
    };

    private static string TextOf(KeyValuePair<Value, Value>[] entries) =>
        $"{{{string.Join(',', entries.Select(entry => $"{Embedded(entry.Key)}:{Embedded(entry.Value)}"))}}}";

    private static string Embedded(Value value) => value.Kind is ValueKind.String or ValueKind.Bytes
        ? $"\"{TextOf(value).Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\""
        : TextOf(value);
}
