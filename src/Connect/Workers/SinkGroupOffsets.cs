using Platform.Client.Admin;
using Platform.Connect.Plugins;

namespace Platform.Connect.Workers;

/// <summary>The offsets of a sink connector, which are those of its consumer group, in the form of the REST API.</summary>
internal sealed class SinkGroupOffsets(ConnectorSetup setup) : IAsyncDisposable
{
    private const string TopicField = "kafka_topic";
    private const string PartitionField = "kafka_partition";
    private const string OffsetField = "kafka_offset";

    private readonly string _groupId = setup.Clients.Consumer(setup.Item).GroupId!;

    // The consumer's principal is the one that has access to the group.
    private readonly AdminClient _admin = new(setup.Clients.Consumer(setup.Item));

    public async Task<IReadOnlyDictionary<OffsetMap, OffsetMap>> ReadAsync(CancellationToken cancellation)
    {
        var offsets = await _admin.ListGroupOffsetsAsync(_groupId, cancellation: cancellation);
        return offsets.OrderBy(offset => offset.Key).ToDictionary(
            offset => new OffsetMap((PartitionField, offset.Key.Partition), (TopicField, offset.Key.Topic)),
            offset => new OffsetMap((OffsetField, offset.Value.Offset)));
    }

    /// <summary>Returns whether the connector has confirmed the change.</summary>
    public async Task<bool> AlterAsync(IReadOnlyDictionary<OffsetMap, OffsetMap?> requested, bool isReset, CancellationToken cancellation)
    {
        var offsets = requested.ToDictionary(offset => PartitionOf(offset.Key), offset => OffsetOf(offset.Value));
        var isConfirmed = await ((SinkConnector)setup.Connector).AlterOffsetsAsync(setup.Context, offsets, cancellation);
        var editor = new OffsetEditor(_admin, _groupId, warning => setup.Logger.LogWarning("{Warning}", warning));
        if (isReset)
        {
            await DeleteGroupAsync(editor, cancellation);
            return isConfirmed;
        }
        var moved = offsets.Where(offset => offset.Value is not null).ToDictionary(offset => offset.Key, offset => new OffsetAndMetadata(offset.Value!.Value));
        await editor.AlterAsync(OffsetChange.Reset, isShare: false, moved, [.. offsets.Keys.Except(moved.Keys)], cancellation);
        return isConfirmed;
    }

    public ValueTask DisposeAsync() => _admin.DisposeAsync();

    private static async Task DeleteGroupAsync(OffsetEditor editor, CancellationToken cancellation)
    {
        try
        {
            await editor.DeleteGroupAsync(cancellation);
        }
        catch (KafkaException error) when (error.Code == ErrorCode.GroupIdNotFound)
        {
            // A connector that has never run has no group, so its offsets are already reset.
        }
    }

    private static TopicPartition PartitionOf(OffsetMap partition)
    {
        if (partition[TopicField].Kind != ValueKind.String)
            throw RequestException.BadRequest($"The partition for a sink connector offset must contain the keys '{TopicField}' and '{PartitionField}'");
        return new TopicPartition(partition[TopicField].AsString(), (int)NumberOf(partition, PartitionField, int.MaxValue));
    }

    private static long? OffsetOf(OffsetMap? offset) => offset is null ? null : NumberOf(offset, OffsetField, long.MaxValue);

    // Apache Kafka also accepts a number in quotes.
    private static long NumberOf(OffsetMap map, string field, long max) =>
        long.TryParse(map[field].ToString(), NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number <= max
            ? number
            : throw RequestException.BadRequest($"'{field}' of a sink connector offset must be a non-negative integer, not {map[field]}");
}
