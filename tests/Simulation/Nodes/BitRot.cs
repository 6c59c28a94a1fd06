using Platform.Storage.Directories;

namespace Platform.Simulation.Nodes;

/// <summary>Bits that flip on a disk while nobody looks.</summary>
internal static class BitRot
{
    /// <summary>Flips a bit in about half of the logs of records: in a batch that recovery reads, and there in what the checksum
    /// covers. Of the leader epoch, which lies outside, nobody could tell; as in Kafka.</summary>
    public static void Strike(MemoryFileSystem disk, string directory, IEnumerable<TopicPartition> partitions, Random random)
    {
        // Without an entry everything is read.
        var flushed = new OffsetCheckpoint(disk, $"{directory}/{OffsetCheckpoint.RecoveryPointFile}").Read();
        foreach (var partition in partitions.Where(_ => random.Chance(0.5)))
            if (disk.DirectoryExists($"{directory}/{partition}"))
                Flip(disk, $"{directory}/{partition}", flushed.GetValueOrDefault(partition), random);
    }

    private static void Flip(MemoryFileSystem disk, string log, long recoveryPoint, Random random)
    {
        var segment = $"{log}/{disk.List(log).Last(static file => file.Name.EndsWith(".log", StringComparison.Ordinal)).Name}";
        var batches = new List<(int Start, int End)>();
        var position = 0;
        foreach (var batch in RecordBatches.In(disk.ReadAllBytes(segment)))
        {
            var start = position;
            position += batch.Bytes.Length;
            if (batch.Header.BaseOffset >= recoveryPoint)
                batches.Add((start, position));
        }
        if (batches.Count == 0)
            return;
        var struck = batches[random.Next(batches.Count)];
        disk.Damage(segment, random.Next(struck.Start + RecordBatchHeader.AttributesPosition, struck.End), (byte)(1 << random.Next(8)));
    }
}
