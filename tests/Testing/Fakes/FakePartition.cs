using Platform.Protocol.Records;

namespace Platform.Testing.Fakes;

/// <summary>A partition of a fake cluster: its batches, and the sequence check of a real leader.</summary>
public sealed class FakePartition
{
    private readonly Dictionary<long, (short Epoch, int NextSequence,
        List<(int Sequence, long Offset)> Recent)> _producers = [];

    public int LeaderId { get; set; }
    public int LeaderEpoch { get; set; }
    public long NextOffset { get; private set; }
    public List<byte[]> Batches { get; } = [];

    public IEnumerable<string> Values => Batches.SelectMany(Decode).Select(record => record.Value);

    public IEnumerable<(string Key, string Value)> Records => Batches.SelectMany(Decode);

    public RecordBatchHeader LastHeader => RecordBatchHeader.Read(Batches[^1]);

    public (ErrorCode Error, long BaseOffset) Append(ReadOnlyMemory<byte> bytes)
    {
        var batch = RecordBatch.Parse(bytes);
        if (!batch.IsCrcValid)
            return (ErrorCode.CorruptMessage, -1);
        if (batch.Header.HasProducerId && CheckSequence(batch.Header) is { } outcome)
            return outcome;
        var copy = bytes.ToArray();
        System.Buffers.Binary.BinaryPrimitives.WriteInt64BigEndian(copy, NextOffset);
        System.Buffers.Binary.BinaryPrimitives.WriteInt32BigEndian(
            copy.AsSpan(RecordBatchHeader.PartitionLeaderEpochPosition), LeaderEpoch);
        Batches.Add(copy);
        var baseOffset = NextOffset;
        NextOffset += batch.Header.LastOffsetDelta + 1;
        return (ErrorCode.None, baseOffset);
    }

    /// <summary>Appends a batch with a record for each value, without a producer.</summary>
    public void Append(params string[] values)
    {
        using var batch = new RecordBatchBuilder();
        foreach (var value in values)
            batch.Append(timestamp: 1000, null, System.Text.Encoding.UTF8.GetBytes(value));
        Append(batch.Build());
    }

    /// <summary>Loses the batches from an offset on, as when a replica that lags behind is elected.</summary>
    public void TruncateTo(long offset)
    {
        Batches.RemoveAll(batch => RecordBatchHeader.Read(batch).BaseOffset >= offset);
        NextOffset = offset;
    }

    /// <summary>Offset behind the last record of a leader epoch and of those before.</summary>
    public long EndOf(int leaderEpoch) => Batches.Select(batch => RecordBatchHeader.Read(batch))
        .Where(header => header.PartitionLeaderEpoch <= leaderEpoch).Select(header => header.NextOffset).LastOrDefault();

    /// <summary>Forgets all producers, as after an unclean election.</summary>
    public void ForgetProducers(int nextSequence)
    {
        foreach (var id in _producers.Keys.ToList())
            _producers[id] = (_producers[id].Epoch, nextSequence, []);
    }

    private (ErrorCode, long)? CheckSequence(RecordBatchHeader header)
    {
        if (!_producers.TryGetValue(header.ProducerId, out var state))
            state = (header.ProducerEpoch, 0, []);
        foreach (var (sequence, offset) in state.Recent)
            if (sequence == header.BaseSequence)
                return (ErrorCode.None, offset);
        if (header.BaseSequence != state.NextSequence)
            return (ErrorCode.OutOfOrderSequenceNumber, -1);
        state.Recent.Add((header.BaseSequence, NextOffset));
        if (state.Recent.Count > 5)
            state.Recent.RemoveAt(0);
        _producers[header.ProducerId] = (header.ProducerEpoch, header.BaseSequence + header.RecordCount, state.Recent);
        return null;
    }

    private static List<(string Key, string Value)> Decode(byte[] bytes)
    {
        var records = new List<(string, string)>();
        using var reader = RecordBatch.Parse(bytes).Records(1 << 24);
        while (reader.MoveNext())
            records.Add((Text(reader.Current.Key), Text(reader.Current.Value)));
        return records;
    }

    private static string Text(ReadOnlyMemory<byte>? bytes) =>
        bytes is { } present ? System.Text.Encoding.UTF8.GetString(present.Span) : "<null>";
}
