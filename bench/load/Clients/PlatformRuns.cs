using Platform.Client;
using Platform.Client.Consuming;
using Platform.Client.Producing;

namespace Platform.Load.Clients;

/// <summary>The workload with Platform's typed client.</summary>
internal static class PlatformRuns
{
    public static async Task ProduceAsync(Workload workload, CpuMeter meter)
    {
        await using var producer = new KafkaProducer<string, string>(new KafkaProperties(workload.ProducerProperties).ToProducerOptions());
        DeliveryCallback onDelivery = (in _, error, _) => meter.Count(error is null);
        for (var index = 0; index < workload.TotalRecords; index++)
            await producer.PostAsync(new(workload.Topic, workload.KeyOf(index), workload.Value), onDelivery);
        await producer.FlushAsync();
    }

    public static async Task ConsumeAsync(Workload workload, CpuMeter meter)
    {
        await using var consumer = new KafkaConsumer<string, string>(new KafkaProperties(workload.ConsumerProperties).ToConsumerOptions());
        consumer.Subscribe([workload.Topic]);
        await foreach (var record in consumer.ConsumeAsync())
        {
            meter.Count(record.Key.Length > 0 && record.Value.Length == workload.ValueBytes);
            if (meter.RecordsPerCpuSecond is not null)
                return;
        }
    }
}
