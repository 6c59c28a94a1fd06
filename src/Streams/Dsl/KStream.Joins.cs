using Platform.Streams.Operators;
using Platform.Streams.Records;
using Platform.Streams.Topologies;

namespace Platform.Streams;

/// <summary>The time window of a stream-stream join.</summary>
/// <param name="Before">How much earlier than a left record a right record may be.</param>
/// <param name="After">How much later than a left record a right record may be.</param>
/// <param name="Grace">How long after the end of the window records that are out of order are still joined.</param>
public sealed record JoinWindows(TimeSpan Before, TimeSpan After, TimeSpan Grace)
{
    /// <summary>Joins records whose timestamps differ by at most <paramref name="difference"/>.</summary>
    public static JoinWindows Within(TimeSpan difference, TimeSpan grace) => new(difference, difference, grace);

    internal JoinWindow ToMilliseconds() => new(
        WindowDefinition.Milliseconds(Before, 0, nameof(Before)), WindowDefinition.Milliseconds(After, 0, nameof(After)),
        WindowDefinition.Milliseconds(Grace, 0, nameof(Grace)));
}

// The function of a left or outer join gets the default value for a missing side.
public sealed partial class KStream<TKey, TValue>
{
    /// <summary>Joins the records of two streams that have the same key and are within a time window.</summary>
    public KStream<TKey, TResult> Join<TRight, TResult>(KStream<TKey, TRight> right, JoinWindows window, Func<TValue, TRight, TResult> join) =>
        JoinStream<TRight, TResult>(right, JoinKind.Inner, window.ToMilliseconds(), join!);

    /// <summary>Joins two streams, and sends a left record without a match when its window has closed.</summary>
    public KStream<TKey, TResult> LeftJoin<TRight, TResult>(KStream<TKey, TRight> right, JoinWindows window, Func<TValue, TRight?, TResult> join) =>
        JoinStream<TRight, TResult>(right, JoinKind.Left, window.ToMilliseconds(), join!);

    /// <summary>Joins two streams, and sends each record without a match when its window has closed.</summary>
    public KStream<TKey, TResult> OuterJoin<TRight, TResult>(KStream<TKey, TRight> right, JoinWindows window, Func<TValue?, TRight?, TResult> join) =>
        JoinStream(right, JoinKind.Outer, window.ToMilliseconds(), join);

    /// <summary>Joins each record with the row of its key in a table.</summary>
    public KStream<TKey, TResult> Join<TRight, TResult>(KTable<TKey, TRight> table, Func<TValue, TRight, TResult> join) =>
        JoinTable<TRight, TResult>(table, JoinKind.Inner, join!);

    /// <summary>Joins each record with the row of its key in a table, and keeps the records that have none.</summary>
    public KStream<TKey, TResult> LeftJoin<TRight, TResult>(KTable<TKey, TRight> table, Func<TValue, TRight?, TResult> join) =>
        JoinTable(table, JoinKind.Left, join);

    /// <summary>Joins each record with a row of a global table.</summary>
    public KStream<TKey, TResult> Join<TRightKey, TRight, TResult>(
        GlobalKTable<TRightKey, TRight> table, Func<TKey, TValue, TRightKey?> rightKey, Func<TValue, TRight, TResult> join) =>
        JoinGlobal<TRightKey, TRight, TResult>(table, JoinKind.Inner, rightKey, join!);

    /// <summary>Joins each record with a row of a global table, and keeps the records that have none.</summary>
    public KStream<TKey, TResult> LeftJoin<TRightKey, TRight, TResult>(
        GlobalKTable<TRightKey, TRight> table, Func<TKey, TValue, TRightKey?> rightKey, Func<TValue, TRight?, TResult> join) =>
        JoinGlobal(table, JoinKind.Left, rightKey, join);

    internal KStream<TKey, TResult> JoinStream<TRight, TResult>(
        KStream<TKey, TRight> other, JoinKind kind, JoinWindow window, Func<TValue?, TRight?, TResult> join)
    {
        var keySerde = NeedsRepartition ? other.KeySerde : KeySerde;
        var left = Partitioned(keySerde).Step;
        var right = other.Partitioned(keySerde).Step;
        var name = Plan.NewName("stream-join", left, right);
        var codecs =
            new JoinCodecs<TKey, TValue, TRight>(Topology.KeyCodec(keySerde, name), Topology.ValueCodec<TValue>(name), Topology.ValueCodec<TRight>(name));
        var step = Plan.Add(new Step<TKey, TResult>("stream-stream join", left, right)
        {
            StateName = name,
            IsJoin = true,
            IsWindowed = true,
            ResultDelayMs = window.DelaysUnmatched(kind) ? Math.Max(window.Before, window.After) + window.Grace : 0,
        });
        step.Connect = task =>
        {
            var joiner = new StreamJoin<TKey, TValue, TRight, TResult>(task.ContextOf(step), kind, window, codecs, join, task.OutletOf(step));
            task.OutletOf(left).Add(task.RejectFuture<TKey, TValue>(joiner.ProcessLeft));
            task.OutletOf(right).Add(task.RejectFuture<TKey, TRight>(joiner.ProcessRight));
        };
        return new(Topology, step, keySerde);
    }

    internal KStream<TKey, TResult> JoinTable<TRight, TResult>(KTable<TKey, TRight> table, JoinKind kind, Func<TValue, TRight?, TResult> join)
    {
        var left = Partitioned(table.KeySerde).Step;
        var name = Plan.NewName("lookup", left, table.Step);
        var keys = Topology.KeyCodec(table.KeySerde, name);
        var values = Topology.ValueCodec<TRight>(name);
        var step = Plan.Add(new Step<TKey, TResult>("stream-table join", left, table.Step)
        {
            StateName = name,
            IsJoin = true,
            LookupTable = table.Step,
        });
        step.Connect = task =>
        {
            var context = task.ContextOf(step, RowHistory<TKey, TRight>.ClockSection);
            var output = task.OutletOf(step);
            var joiner = new StreamTableJoin<TKey, TValue, TRight, TResult>(context, kind, keys, values, join, output);
            var canLag = task.Environment.Flow is { } flow && step.TriggerInputs.Any(flow.IsRelayed);
            task.OutletOf(left).Add(
                (in record) => joiner.ProcessStream(record, Math.Max(record.Timestamp, task.PartitionTime)));
            task.OutletOf(table.Step).Add((in record) =>
            {
                // One row in the future would expire the history of all updates until then.
                var time = Math.Min(record.Timestamp, task.Environment.Now);
                joiner.ProcessTable(record, time, BacklogBefore(time, task, canLag));
            });
        };
        return new(Topology, step, table.KeySerde);
    }

    private static StreamBacklog BacklogBefore(long timestamp, TaskGraph task, bool canLag)
    {
        foreach (var input in task.GatedInputs)
        {
            if (!input.IsInternal && input.IsBefore(timestamp))
                return StreamBacklog.Overtaken;
        }
        return canLag ? StreamBacklog.Possible : StreamBacklog.None;
    }

    private KStream<TKey, TResult> JoinGlobal<TRightKey, TRight, TResult>(
        GlobalKTable<TRightKey, TRight> table, JoinKind kind, Func<TKey, TValue, TRightKey?> rightKey, Func<TValue, TRight?, TResult> join)
    {
        var step = Plan.Add(new Step<TKey, TResult>($"global table join with {table.Topic}", Step));
        step.Connect = task =>
        {
            var store = task.Environment.OpenGlobalStore(table.Topic);
            var output = task.OutletOf(step);
            task.OutletOf(Step).Add((in record) =>
            {
                if (record.IsTombstone)
                    return;
                var right = table.Find(store, rightKey(record.Key, record.Value));
                if (right.HasValue || kind == JoinKind.Left)
                    output.Forward(record.WithValue(join(record.Value, right.Value)));
            });
        };
        return new(Topology, step, KeySerde, NeedsRepartition);
    }
}
