using Confluent.Kafka;

namespace Platform.Load.Clients;

/// <summary>The workload with Confluent.Kafka, used in its fastest way.</summary>
internal static class ConfluentRuns
{
    public static void Produce(Workload workload, CpuMeter meter)
    {
        // Platform's delivery callback does not get the key and value either.
        var config = new ProducerConfig(workload.ProducerProperties) { DeliveryReportFields = "none", EnableMetricsPush = false };
        using var producer = new ProducerBuilder<string, string>(config).Build();
        Action<DeliveryReport<string, string>> onDelivery = report => meter.Count(!report.Error.IsError);
        for (var index = 0; index < workload.TotalRecords;)
        {
            try
            {
                producer.Produce(workload.Topic, new Message<string, string> { Key = workload.KeyOf(index), Value = workload.Value }, onDelivery);
                index++;
            }
            catch (ProduceException<string, string> error) when (error.Error.Code == ErrorCode.Local_QueueFull)
            {
                // Long enough that the exceptions cost no measurable CPU time.
                Thread.Sleep(20);
            }
        }
        producer.Flush();
    }

    public static void Consume(Workload workload, CpuMeter meter)
    {
        // By default librdkafka pauses for a second whenever its queue is full.
        var config = new ConsumerConfig(workload.ConsumerProperties) { FetchQueueBackoffMs = 10, EnableMetricsPush = false };
        using var consumer = new ConsumerBuilder<string, string>(config).Build();
        consumer.Subscribe(workload.Topic);
        while (meter.RecordsPerCpuSecond is null)
        {
            var record = consumer.Consume().Message;
            meter.Count(record.Key.Length > 0 && record.Value.Length == workload.ValueBytes);
        }
        consumer.Close();
    }
}
