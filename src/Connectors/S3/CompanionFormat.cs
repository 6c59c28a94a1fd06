using System.Text;
using Platform.Connectors.Converters;

namespace Platform.Connectors.S3;

/// <summary>The format of an object with keys or headers. Its rows match those of the object with the values.</summary>
/// <param name="Format">The file format, with the whole extension.</param>
/// <param name="Select">Returns the row for a record.</param>
internal sealed record CompanionFormat(ObjectFormat Format, Func<SinkRecord, SchemaAndValue> Select)
{
    private static readonly Schema Header = Schema.Struct(null, new("key", Schema.String), new("value", Schema.String));
    private static readonly Schema Headers = Schema.Array(Header);
    private static readonly SimpleHeaderConverter HeaderText = new();

    public static CompanionFormat ForKeys(ObjectFormat format) => Create(format, ".keys", "RecordKey", "key", KeyOf);

    public static CompanionFormat ForHeaders(ObjectFormat format) =>
        Create(format, ".headers", "RecordHeaders", "headers", HeadersOf);

    private static CompanionFormat Create(
        ObjectFormat format, string infix, string structName, string field, Func<SinkRecord, SchemaAndValue> select)
    {
        format = format with { Extension = infix + format.Extension };
        if (!format.RequiresStructs)
            return new(format, select);
        var envelopes = new SchemaCache<Schema>(inner => Schema.Struct(structName, new SchemaField(field, inner)));
        return new(format, record => select(record) is ({ } schema, var value)
            ? new(envelopes[schema], envelopes[schema].NewStruct(value))
            : select(record));
    }

    private static SchemaAndValue KeyOf(SinkRecord record) => record.Key.Value.IsNull
        ? throw new DataException("The key is null. Set store.kafka.keys=false, or add a key with ValueToKey.")
        : record.Key;

    private static SchemaAndValue HeadersOf(SinkRecord record)
    {
        var rows = new Value[record.Headers.Count];
        foreach (var (index, header) in record.Headers.Index())
        {
            var text = HeaderText.FromConnectHeader(record.Topic, header)
                ?? throw new DataException($"The header '{header.Name}' is null. Remove it with DropHeaders.");
            rows[index] = Header.NewStruct(header.Name, Encoding.UTF8.GetString(text));
        }
        return new(Headers, Value.FromArray(rows));
    }
}
