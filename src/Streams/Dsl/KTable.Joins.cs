using Platform.Streams.Dsl;
using Platform.Streams.Operators;
using Platform.Streams.Records;
using Platform.Streams.State;
using Platform.Streams.Topologies;

namespace Platform.Streams;

public sealed partial class KTable<TKey, TValue>
{
    /// <summary>Joins the rows of two tables that have the same key.</summary>
    public KTable<TKey, TResult> Join<TRight, TResult>(KTable<TKey, TRight> right, Func<TValue, TRight, TResult> join) =>
        JoinTable<TRight, TResult>(right, JoinKind.Inner, join!);

    /// <summary>Joins two tables by key, and keeps the left rows without a match.</summary>
    public KTable<TKey, TResult> LeftJoin<TRight, TResult>(KTable<TKey, TRight> right, Func<TValue, TRight?, TResult> join) =>
        JoinTable<TRight, TResult>(right, JoinKind.Left, join!);

    /// <summary>Joins two tables by key, and keeps all rows without a match.</summary>
    public KTable<TKey, TResult> OuterJoin<TRight, TResult>(KTable<TKey, TRight> right, Func<TValue?, TRight?, TResult> join) =>
        JoinTable(right, JoinKind.Outer, join);

    /// <summary>Joins each row with the right row that its foreign key refers to. The tables need not have equal partition counts.</summary>
    public KTable<TKey, TResult> Join<TRightKey, TRight, TResult>(
        KTable<TRightKey, TRight> right, Func<TValue, TRightKey?> foreignKey, Func<TValue, TRight, TResult> join) =>
        JoinForeignKey<TRightKey, TRight, TResult>(right, JoinKind.Inner, foreignKey, join!);

    /// <summary>Joins two tables by a foreign key, and keeps the left rows without a match.</summary>
    public KTable<TKey, TResult> LeftJoin<TRightKey, TRight, TResult>(
        KTable<TRightKey, TRight> right, Func<TValue, TRightKey?> foreignKey, Func<TValue, TRight?, TResult> join) =>
        JoinForeignKey(right, JoinKind.Left, foreignKey, join);

    internal KTable<TKey, TResult> JoinTable<TRight, TResult>(KTable<TKey, TRight> right, JoinKind kind, Func<TValue?, TRight?, TResult> join)
    {
        var name = Plan.NewName("table-join", Step, right.Step);
        var codecs = CodecsOf<TRight>(name);
        var step = Plan.Add(new Step<TKey, Change<TResult>>("table-table join", Step, right.Step) { StateName = name, IsJoin = true });
        step.Connect = task =>
        {
            var joiner = new TableJoin<TKey, TValue, TRight, TResult>(task.ContextOf(step), kind, codecs, join, task.OutletOf(step));
            task.OutletOf(Step).Add(joiner.ProcessLeft);
            task.OutletOf(right.Step).Add(joiner.ProcessRight);
        };
        return new(Topology, step, KeySerde) { HasOldValues = true };
    }

    internal KTable<TKey, TResult> JoinForeignKey<TRightKey, TRight, TResult>(
        KTable<TRightKey, TRight> right, JoinKind kind, Func<TValue, TRightKey?> foreignKey, Func<TValue, TRight?, TResult> join)
    {
        var name = Plan.NewName("foreign-key", Step, right.Step);
        var codecs = CodecsOf<TRight>(name);
        var rightKeys = Topology.KeyCodec(right.KeySerde, $"{name}-right");
        var subscriptionTopic = Plan.RepartitionTopic($"{name}-subscription");
        var responseTopic = Plan.RepartitionTopic($"{name}-response");

        var subscriptions = Plan.AddSource(subscriptionTopic, Codecs.Bytes, Subscription.Codec, right.Step.Lineage);
        var responder = Plan.Add(new Step<byte[], SubscriptionResponse>("foreign-key lookup", subscriptions, right.Step)
        {
            StateName = $"{name}-right",
            IsJoin = true,
        });
        responder.Connect = task =>
        {
            var half = new ForeignKeyRight<TRightKey, TRight>(task.ContextOf(responder), rightKeys, codecs.Right, task.OutletOf(responder));
            task.OutletOf(subscriptions).Add(half.ProcessSubscription);
            task.OutletOf(right.Step).Add(half.ProcessRight);
        };
        Plan.AddSink(responder, responseTopic, Codecs.Bytes, SubscriptionResponse.Codec, KeySerde.WindowBytes());

        var responses = Plan.AddSource(responseTopic, Codecs.Bytes, SubscriptionResponse.Codec, right.Step.Lineage);
        var step = Plan.Add(new Step<TKey, Change<TResult>>("foreign-key join", Step, responses) { StateName = name, IsJoin = true });
        var subscriber = Plan.Add(new Step<byte[], Subscription>("subscribe", step));
        step.Connect = task =>
        {
            var half = new ForeignKeyLeft<TKey, TValue, TRight, TResult>(
                task.ContextOf(step), kind, codecs, value => rightKeys.WriteOrNull(foreignKey(value)!), join, task.OutletOf(step));
            half.Subscriptions.Add(task.OutletOf(subscriber).Forward);
            task.OutletOf(Step).Add(half.ProcessLeft);
            task.OutletOf(responses).Add(half.ProcessResponse);
        };
        Plan.AddSink(subscriber, subscriptionTopic, Codecs.Bytes, Subscription.Codec, right.KeySerde.WindowBytes());
        return new(Topology, step, KeySerde);
    }

    private JoinCodecs<TKey, TValue, TRight> CodecsOf<TRight>(string name) =>
        new(Topology.KeyCodec(KeySerde, name), Topology.ValueCodec<TValue>(name), Topology.ValueCodec<TRight>($"{name}-right"));
}
