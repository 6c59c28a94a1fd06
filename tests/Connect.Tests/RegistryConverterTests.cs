using Platform.Api;
using Platform.Api.Hosting;
using static Platform.Connect.Tests.Support.WorkerApi;

namespace Platform.Connect.Tests;

/// <summary>The converters with a real schema registry.</summary>
public sealed class RegistryConverterTests(KafkaFixture kafka) : IClassFixture<KafkaFixture>
{
    [Fact]
    public async Task A_source_registers_its_schema_and_a_sink_reads_the_same_values_in_each_format()
    {
        await using var api = ApiHost.Build(new ApiOptions { BootstrapServers = kafka.BootstrapServers, RegistryPort = 0, RestPort = 0 });
        await api.StartAsync();
        await using var worker = await TestWorker.StartAsync(kafka.NewCluster());

        foreach (var converter in (string[])["AvroConverter", "ProtobufConverter", "JsonSchemaConverter"])
        {
            (string, string)[] format = [("value.converter", converter), ("value.converter.schema.registry.url", $"{api.Addresses().Registry}")];
            await worker.PutAsync($"{converter}-source", Counter(converter, format));
            await worker.PutAsync($"{converter}-sink", Lines(converter, kafka.PathOf(converter), format));

            Assert.Matches(@"lane\W+0\W+n\W+10\W+$", (await Eventually.LinesAsync(kafka.PathOf(converter), 10))[^1]);
            Assert.Equal("[1]", (await worker.GetAsync($"{api.Addresses().Registry}subjects/{converter}-value/versions")).ToJsonString());
        }
        await api.StopAsync();
    }
}
