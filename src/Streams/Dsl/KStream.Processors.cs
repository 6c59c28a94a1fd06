using Platform.Streams.Topologies;

namespace Platform.Streams;

public sealed partial class KStream<TKey, TValue>
{
    /// <summary>Adds a custom processor, which can forward any records, use stores and schedule timers.</summary>
    /// <param name="create">Called once for each task. It returns the function that processes the task's records.</param>
    /// <param name="stores">The stores from <see cref="Topology.AddStore"/> that the processor uses. With stores, the stream is
    /// partitioned by key first.</param>
    public KStream<TNewKey, TResult> Process<TNewKey, TResult>(
        Func<ProcessorContext<TNewKey, TResult>, Action<StreamRecord<TKey, TValue>>> create, params StateStore[] stores)
    {
        var storeSteps = stores.Select(static store => store.ProcessorStep
            ?? throw new ArgumentException($"The store {store.Name} belongs to a table. A processor can only use stores from AddStore.", nameof(stores)))
            .ToList();
        var input = (stores.Length > 0 ? Partitioned(KeySerde) : this).Step;
        var step = Plan.Add(new Step<TNewKey, TResult>("processor", [input, .. storeSteps])
        {
            StateName = Plan.NewName("processor", input),
            Lineage = input.Lineage,
        });
        step.Connect = task =>
        {
            var context = new ProcessorContext<TNewKey, TResult>(task, step);
            var process = create(context);
            task.OutletOf(input).Add((in record) =>
            {
                var previous = context.Begin(record.Timestamp);
                process(record);
                context.FireStreamTimers(previous);
            });
        };
        return new(Topology, step, Topology.SerdeOf<TNewKey>(), needsRepartition: true);
    }
}
