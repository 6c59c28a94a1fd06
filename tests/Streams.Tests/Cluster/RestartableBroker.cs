using Platform.Protocol.Records;

namespace Platform.Streams.Tests.Cluster;

/// <summary>A broker that keeps its port at a restart, and compacts at once.</summary>
public sealed class RestartableBroker : StreamsBroker
{
    protected override IReadOnlyDictionary<string, string> Settings => new Dictionary<string, string>(base.Settings)
    {
        ["listeners"] = $"PLAINTEXT://127.0.0.1:{Ports.Free()},CONTROLLER://127.0.0.1:0",
        ["log.cleaner.backoff.ms"] = "50",
        ["log.cleaner.min.cleanable.ratio"] = "0",
    };

    /// <summary>Inverts a byte of the topic's first batch on disk. A second call repairs it.</summary>
    public async Task FlipFirstRecordAsync(string topic)
    {
        // Only crash recovery checks the batches.
        await Nodes.StopAsync(1);
        var segment = Assert.Single(Nodes.FilesOf(1, $"{topic}-0/*.log"));
        var bytes = await File.ReadAllBytesAsync(segment);
        bytes[RecordBatchHeader.Size] ^= 0xff;
        await File.WriteAllBytesAsync(segment, bytes);
        await Nodes.StartAsync(1);
    }

    /// <summary>Crashes the broker. The topic loses its batches from an offset on.</summary>
    public async Task RestartAsync(string topic, long keptOffsets)
    {
        await Nodes.KillAsync(1);
        var segment = Assert.Single(Nodes.FilesOf(1, $"{topic}-0/*.log"));
        var bytes = await File.ReadAllBytesAsync(segment);
        var kept = 0;
        foreach (var batch in RecordBatches.In(bytes))
            kept += batch.Header.BaseOffset < keptOffsets ? batch.Header.SizeInBytes : 0;
        await File.WriteAllBytesAsync(segment, bytes[..kept]);
        await Nodes.StartAsync(1);
    }
}
