using Platform.Sql.Catalog;
using Platform.Sql.Formats;
using Platform.Sql.Planning.Rows;
using Platform.Streams;

namespace Platform.Sql.Planning.Topologies;

/// <summary>The records after a step of a query. A table is carried as its changelog, in which a null row is a deletion.</summary>
/// <param name="Stream">The records.</param>
/// <param name="Encoding">
/// The format by whose bytes the keys are partitioned. Null if the bytes cannot be reproduced, because they start with the id of a schema.
/// </param>
internal sealed record KeyedRows(KStream<SqlKey?, Value[]?> Stream, FormatSpec? Encoding)
{
    /// <summary>The encoding of keys in repartition topics that need not match a topic of the user.</summary>
    public static FormatSpec Binary { get; } = new("BINARY");

    public static KeySerde BinaryKeys(SourceWindow? window) => new(BinaryRows.Instance, window);

    public KeyedRows Select(string description, Func<SqlKey?, Value[]?, Value[]?> map) => this with
    {
        Stream = Stream.Transform<Value[]?>(description, (in record, output) => output.Forward(record.WithValue(map(record.Key, record.Value)))),
    };
}
