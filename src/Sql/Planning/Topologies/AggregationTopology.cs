using Platform.Client.Serialization;
using Platform.Sql.Planning.Queries;
using Platform.Sql.Planning.Rows;
using Platform.Streams;
using Platform.Streams.Operators;
using Platform.Streams.Records;

namespace Platform.Sql.Planning.Topologies;

/// <summary>Adds an aggregation to a topology. Its store holds the states of the functions, and pull queries compute their rows from it.</summary>
internal sealed class AggregationTopology(QueryPlan plan, AggregationStep aggregation)
{
    /// <param name="rows">The rows that passed WHERE.</param>
    /// <param name="groupSerde">The serde of the new keys, if the aggregation repartitions.</param>
    public QueryResults Add(KeyedRows rows, ISerde<SqlKey?> groupSerde)
    {
        var canLocateKeys = aggregation.Repartitions || rows.Encoding is not null;
        if (plan.Scope.Sources[0].IsTable)
            return ResultsOf(AggregateTable(rows, groupSerde), static key => key!, static key => key, canLocateKeys);

        var grouped = Group(rows.Stream, groupSerde);
        var aggregator = new Aggregator<Value[]?, Value[]>((state, row) => aggregation.Add(state.Value, row!)) { Merge = aggregation.Merge };
        if (aggregation.Window is not { } window)
            return ResultsOf(grouped.AggregateWith(aggregator), static key => key!, static key => key, canLocateKeys);
        var isSession = window.Kind == WindowKind.Session;
        return ResultsOf(
            grouped.WindowedBy(window).AggregateWith(aggregator),
            windowed => new SqlKey(windowed.Key!.Columns, new(windowed.Start, windowed.End, isSession)),
            static key => new Windowed<SqlKey?>(key, 0, long.MaxValue),
            canLocateKeys);
    }

    private KGroupedStream<SqlKey?, Value[]?> Group(KStream<SqlKey?, Value[]?> stream, ISerde<SqlKey?> groupSerde)
    {
        if (!aggregation.Repartitions)
            return (aggregation.Groups.Count == 1 ? stream : stream.Where(static (key, _) => key?.HasNullColumn() == false)).GroupByKey();
        var regrouped = stream.Rekey<SqlKey?, Value[]?>("group", groupSerde, (in record, output) =>
        {
            if (record.Value is not null && aggregation.GroupOf(record.Value) is { } key)
                output.Forward(record.With<SqlKey?, Value[]?>(key, aggregation.InputOf(record.Value)));
        });
        return regrouped.RepartitionWith(groupSerde).GroupByKey();
    }

    /// <summary>Stores the group and the inputs of each row, so that an update subtracts exactly what was added.</summary>
    private KTable<SqlKey?, Value[]> AggregateTable(KeyedRows rows, ISerde<SqlKey?> groupSerde)
    {
        var keyCount = aggregation.Groups.Count;
        var members = rows.Select("select group", (_, row) =>
            row is not null && aggregation.GroupOf(row) is { } key ? [.. key.Columns, .. aggregation.InputOf(row)] : null);
        return members.Stream.ToTable()
            .GroupBy<SqlKey?, Value[]>((_, member) => new SqlKey(member![..keyCount]), (_, member) => member![keyCount..], groupSerde)
            .Aggregate(aggregation.InitialState, aggregation.Add, aggregation.Subtract);
    }

    private QueryResults ResultsOf<TKey>(KTable<TKey, Value[]> states, Func<TKey, SqlKey> toKey, Func<SqlKey, TKey> toStoredKey, bool canLocateKeys)
    {
        var results = states.Changes.Rekey<SqlKey?, Value[]?>("select", KeyedRows.BinaryKeys(plan.ResultWindow), (in record, output) =>
        {
            var key = toKey(record.Key);
            var (old, state) = record.Value;
            var row = state.HasValue ? RowOf(key, state.Value) : null;

            // A group that HAVING rejects is deleted only if it was sent before.
            if (row is not null || plan.Having is null || (old.HasValue && plan.Having(aggregation.ResultOf(key, old.Value))))
                output.Forward(record.With<SqlKey?, Value[]?>(key, row));
        });
        var store = states.Store!.Map(toStoredKey, records =>
            from record in records
            let key = toKey(record.Key)
            let row = RowOf(key, record.Value)
            where row is not null
            select new StreamRecord<SqlKey, Value[]>(key, row, record.Timestamp));
        return new(results, new(store, canLocateKeys));
    }

    private Value[]? RowOf(SqlKey key, Value[] state)
    {
        var result = aggregation.ResultOf(key, state);
        return plan.Having?.Invoke(result) == false ? null : plan.Projection.Evaluate(result);
    }
}
