using Platform.Client.Serialization;
using Platform.Sql.Formats;
using Platform.Sql.Planning.Queries;
using Platform.Sql.Planning.Rows;
using Platform.Streams.Records;

namespace Platform.Sql.Planning.Topologies;

/// <summary>Adds a join to a topology, and repartitions the sides whose equal keys could be in different partitions.</summary>
internal static class JoinTopology
{
    public static KeyedRows Add(JoinStep join, KeyedRows left, KeyedRows right)
    {
        if (join.Method == JoinMethod.ForeignKey)
            return AddForeignKey(join, left, right);

        var (encoding, serde) = ChooseEncoding(join, left, right);
        left = Partition(left, join.LeftKey, encoding, serde, keepsNullKeys: join.Kind.HasFlag(JoinKind.Left));
        right = Partition(right, join.RightKey, encoding, serde, keepsNullKeys: join.Kind.HasFlag(JoinKind.Right));
        var joined = join.Method switch
        {
            JoinMethod.StreamStream => left.Stream.JoinStream<Value[]?, Value[]?>(right.Stream, join.Kind, join.Window!, join.Combine),
            JoinMethod.StreamTable => left.Stream.JoinTable<Value[]?, Value[]?>(right.Stream.ToTable(), join.Kind, join.Combine),
            _ => left.Stream.ToTable().JoinTable<Value[]?, Value[]?>(right.Stream.ToTable(), join.Kind, join.Combine).ToStream(),
        };
        return new(joined, encoding);
    }

    /// <summary>Requests and responses are addressed by the bytes of a key, so both tables must be partitioned by known bytes.</summary>
    private static KeyedRows AddForeignKey(JoinStep join, KeyedRows left, KeyedRows right)
    {
        KeyedRows Addressable(KeyedRows table) =>
            table.Encoding is null ? new(table.Stream.RepartitionWith(KeyedRows.BinaryKeys(null)), KeyedRows.Binary) : table;

        left = Addressable(left);
        var joined = left.Stream.ToTable().JoinForeignKey<SqlKey?, Value[]?, Value[]?>(
            Addressable(right).Stream.ToTable(), join.Kind, row => join.LeftKey!(row!), join.Combine);
        return left with { Stream = joined.ToStream() };
    }

    /// <summary>Prefers to leave a table where it is, because its updates must not arrive later than the records that look it up.</summary>
    private static (FormatSpec Encoding, ISerde<SqlKey?> Serde) ChooseEncoding(JoinStep join, KeyedRows left, KeyedRows right)
    {
        var canLeftStay = join.LeftKey is null && left.Encoding is not null;
        var canRightStay = join.RightKey is null && right.Encoding is not null;
        if (canRightStay && (join.Right.IsTable || !canLeftStay))
            return (right.Encoding!, right.Stream.KeySerde);
        return canLeftStay ? (left.Encoding!, left.Stream.KeySerde) : (KeyedRows.Binary, KeyedRows.BinaryKeys(join.Key.Window));
    }

    private static KeyedRows Partition(KeyedRows side, Func<Value[], SqlKey?>? keyOf, FormatSpec encoding, ISerde<SqlKey?> serde, bool keepsNullKeys)
    {
        if (keyOf is null)
            return side.Encoding == encoding ? side : new(side.Stream.RepartitionWith(serde), encoding);
        var rekeyed = side.Stream.Rekey<SqlKey?, Value[]?>("select join key", serde, (in record, output) =>
        {
            if (record.Value is null)
                return;
            var key = keyOf(record.Value);
            if (key is not null || keepsNullKeys)
                output.Forward(record.With<SqlKey?, Value[]?>(key, record.Value));
        });
        return new(rekeyed.RepartitionWith(serde), encoding);
    }
}
