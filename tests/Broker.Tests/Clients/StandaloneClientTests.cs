using System.Reflection;
using System.Runtime.Loader;
using Platform.Client.Consuming;
using Platform.Client.Producing;

namespace Platform.Broker.Tests.Clients;

/// <summary>Programs that were written for the released client ship only Platform.Client.dll and Platform.Protocol.dll.</summary>
public sealed class StandaloneClientTests
{
    [Fact]
    public async Task A_program_without_a_logger_needs_no_Microsoft_Extensions_assembly()
    {
        await using var cluster = await TestCluster.StartAsync(["broker,controller"], new() { ["group.initial.rebalance.delay.ms"] = "0" });
        var program = new WithoutExtensions().LoadFromAssemblyPath(typeof(Program).Assembly.Location).GetType(typeof(Program).FullName!)!;

        var consumed = await (Task<int>)program.GetMethod(nameof(Program.ProduceAndConsumeAsync))!.Invoke(null, [cluster.BootstrapServers])!;

        Assert.Equal(1, consumed);
    }

    private static class Program
    {
        public static async Task<int> ProduceAndConsumeAsync(string servers)
        {
            await using var producer = new KafkaProducer(new ProducerOptions { BootstrapServers = servers });
            await producer.SendAsync(new ProducerRecord("orders", "order"u8.ToArray()));
            await using var consumer = new KafkaConsumer(
                new ConsumerOptions { BootstrapServers = servers, GroupId = "billing", AutoOffsetReset = AutoOffsetReset.Earliest, EnableAutoCommit = true });
            consumer.Subscribe(["orders"]);
            return (await consumer.PollAsync(TimeSpan.FromSeconds(60))).Count;
        }
    }

    private sealed class WithoutExtensions : AssemblyLoadContext
    {
        protected override Assembly? Load(AssemblyName name)
        {
            if (name.Name!.StartsWith("Microsoft.Extensions.", StringComparison.Ordinal))
                throw new FileNotFoundException($"The program does not ship {name.Name}.");
            return name.Name is "Platform.Client" ? LoadFromAssemblyPath(typeof(KafkaProducer).Assembly.Location) : null;
        }
    }
}
