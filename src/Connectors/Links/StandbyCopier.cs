using System.Text;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Client.Metadata;
using Platform.Client.Producing;
using Platform.Operations.Copying;
using Platform.Operations.Services;

namespace Platform.Connectors.Links;

/// <summary>Appends the records of service topics to their copies. A copy's last record is its progress.</summary>
internal sealed class StandbyCopier(LinkState state) : IAsyncDisposable
{
    /// <summary>Well below the day for which the source keeps a tombstone by default.</summary>
    private const int MaxTrustedPauseMs = 3_600_000;

    private const int RecordsPerFlush = 1_000;

    private readonly RangeReader _source = new(state.Settings.Source);
    private readonly RangeReader _target = new(state.Settings.Target);
    private readonly Dictionary<(Uuid Standby, int Partition), Position> _positions = [];
    private readonly List<Task> _sends = [];
    private KafkaProducer? _producer;

    /// <summary>Copies each partition up to an offset.</summary>
    /// <param name="standby">The copy, which is created if it is missing.</param>
    /// <param name="source">The service's topic.</param>
    /// <param name="ends">The offsets to copy up to.</param>
    /// <param name="logStart">The log start offset of its only partition before those were sampled, or 0.</param>
    /// <param name="cancellation">Cancels the copy.</param>
    /// <exception cref="KafkaException">A cluster is unavailable, or the source does not continue the copy.</exception>
    public async Task CopyAsync(StandbyTopic standby, TopicMetadata source,
        IReadOnlyDictionary<TopicPartition, long> ends, long logStart, CancellationToken cancellation)
    {
        var target = await OpenAsync(standby, source, cancellation);
        var targetEnds = await state.Target.OffsetsAsync(target.Partitions(), OffsetSpec.Latest, cancellation);
        foreach (var (from, end) in ends.Where(one => one.Key.Topic == source.Name))
        {
            var to = new TopicPartition(standby.Name, from.Partition);
            if (!targetEnds.TryGetValue(to, out var targetEnd))
                throw Outdated(standby, "has more partitions than its standby copy");
            var key = (target.Metadata.Id, from.Partition);
            var known = _positions.GetValueOrDefault(key);
            var next = known?.TargetEnd == targetEnd ? known.Next : await FindNextAsync(to, targetEnd, cancellation);
            // Another task may have sampled a later end offset.
            if (next > end && next > (await state.Source.OffsetsAsync([from], OffsetSpec.Latest, cancellation))[from])
                throw Outdated(standby, "was truncated");
            var nowMs = state.Settings.Context.Time.SteadyMs();
            _positions.Remove(key);
            var mayLackTombstones = target.IsCompacted && (known is null || nowMs - known.TimeMs > MaxTrustedPauseMs);
            if (mayLackTombstones && targetEnd > 0)
                targetEnd += await DeleteRemovedKeysAsync(standby, from, next, targetEnd, cancellation);
            targetEnd += await AppendAsync(standby, from, next, end, cancellation);
            if (logStart > (known?.SourceStart ?? 0))
                await FollowLogStartAsync(from, to, logStart, cancellation);
            _positions[key] = new(Math.Max(next, end), targetEnd, logStart, nowMs);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _source.DisposeAsync();
        await _target.DisposeAsync();
        if (_producer is not null)
            await _producer.CloseAsync(TimeSpan.Zero);
    }

    // A reinstalled source must not erase the only remaining definitions, so the copy never starts over by itself.
    private static KafkaException Outdated(StandbyTopic standby, string cause) => new(ErrorCode.InconsistentTopicId,
        $"The source's topic {standby.SourceTopic} {cause}. To copy it again, delete {standby.Name} in the target.");

    private static string KeyOf(in ConsumeResult record) =>
        Encoding.UTF8.GetString(record.Key.GetValueOrDefault().Span);

    private async Task<MirrorTopic> OpenAsync(
        StandbyTopic standby, TopicMetadata source, CancellationToken cancellation)
    {
        var identity = MirrorTopic.IdentityOf(source, state.Source.Cluster.Metadata.ClusterId);
        var layout = standby.Layout(state.Target, source.Partitions.Count, identity);
        if (!state.Standbys.Contains(standby))
            await RestrictAsync(standby, cancellation);
        var target = await state.Target.Cluster.RetryAsync(async token =>
        {
            var found = await layout.CreateIfMissingAsync(token);
            return (found is null ? [] : await MirrorTopic.ReadAsync(state.Target, [found], token)).FirstOrDefault()
                ?? throw KafkaException.For(ErrorCode.UnknownTopicOrPartition, $"configs of topic {standby.Name}");
        }, cancellation);
        return target.Source == standby.SourceConfigFor(identity)
            ? target
            : throw Outdated(standby, "was created again, or belongs to another cluster");
    }

    /// <summary>Denies a new copy to the principals that the target denies its own topic of that name.</summary>
    private async Task RestrictAsync(StandbyTopic standby, CancellationToken cancellation)
    {
        if (await state.Target.AclsAsync(cancellation) is not { } acls)
            return;
        // The link and the importing service have ACLs for the copies, which a denial would override.
        var ofCopy = new AclBindingFilter(AclResourceType.Topic, standby.Name, AclPatternType.Match);
        var allowed = acls.Where(ofCopy.Matches)
            .Where(acl => acl is { Permission: AclPermission.Allow, ResourceName: not AclBinding.Wildcard })
            .Select(acl => acl.Principal).ToHashSet();
        var denials = AccessScope.DenialsOf(standby, acls).Where(acl => !allowed.Contains(acl.Principal)).ToList();
        if (denials.Count > 0)
            await state.Target.CreateAclsAsync(denials, cancellation);
    }

    private async Task<long> FindNextAsync(TopicPartition standby, long end, CancellationToken cancellation)
    {
        var next = 0L;
        // Compaction can have removed the last record.
        foreach (var start in (long[])[Math.Max(0, end - 1), 0])
        {
            await foreach (var record in _target.ReadAsync(standby, start, end, cancellation))
                next = StandbyTopic.SourceOffsetOf(record) + 1;
            if (next > 0)
                break;
        }
        return next;
    }

    /// <summary>Returns the number of records that it has written.</summary>
    private async Task<int> AppendAsync(
        StandbyTopic standby, TopicPartition from, long start, long end, CancellationToken cancellation)
    {
        var service = LinkedService.Of(standby.Kind)!;
        var count = 0;
        await foreach (var record in _source.ReadAsync(from, start, end, cancellation))
        {
            if (!service.Moves(standby.Kind, KeyOf(record)))
                continue;
            await SendAsync(standby.CopyOf(record, passEnd: count == 0 ? end : null), cancellation);
            count++;
        }
        await FlushAsync(cancellation);
        return count;
    }

    // A connector that was deleted during a long outage of the link would otherwise return with the failover.
    private async Task<int> DeleteRemovedKeysAsync(
        StandbyTopic standby, TopicPartition from, long next, long targetEnd, CancellationToken cancellation)
    {
        var keys = new HashSet<string>();
        await foreach (var record in _target.ReadAsync(new(standby.Name, from.Partition), 0, targetEnd, cancellation))
        {
            if (record.Value is null)
                keys.Remove(KeyOf(record));
            else
                keys.Add(KeyOf(record));
        }
        var sourceEnd = (await state.Source.OffsetsAsync([from], OffsetSpec.Latest, cancellation))[from];
        await foreach (var record in _source.ReadAsync(from, 0, sourceEnd, cancellation))
            keys.Remove(KeyOf(record));
        foreach (var key in keys)
        {
            var tombstone = new ConsumeResult
            {
                TopicPartition = from,
                Offset = next - 1,
                Timestamp = -1,
                Key = Encoding.UTF8.GetBytes(key),
            };
            await SendAsync(standby.CopyOf(tombstone), cancellation);
        }
        await FlushAsync(cancellation);
        return keys.Count;
    }

    // The copies keep their timestamps, and no record before the first one with this timestamp is needed.
    private async Task FollowLogStartAsync(
        TopicPartition from, TopicPartition to, long sourceStart, CancellationToken cancellation)
    {
        await foreach (var first in _source.ReadAsync(from, sourceStart, sourceStart + 1, cancellation))
        {
            var before = await state.Target.OffsetsAsync([to], OffsetSpec.ForTimestamp(first.Timestamp), cancellation);
            if (before[to] > 0)
                await state.Target.DeleteRecordsAsync(before, cancellation);
        }
    }

    private async Task SendAsync(ProducerRecord record, CancellationToken cancellation)
    {
        _producer ??= StateTopic.CreateProducer(ProducerOptions.From(state.Settings.Target) with
        {
            MaxRequestSize = StandbyTopic.MaxRecordBytes,
            BufferMemory = StandbyTopic.MaxRecordBytes,
        });
        _sends.Add(_producer.SendAsync(record, cancellation).AsTask());
        if (_sends.Count == RecordsPerFlush)
            await FlushAsync(cancellation);
    }

    private async Task FlushAsync(CancellationToken cancellation)
    {
        var sent = Task.WhenAll(_sends);
        _sends.Clear();
        await sent.WaitAsync(cancellation);
    }

    /// <summary>The source's next offset, valid while the copy ends at <paramref name="TargetEnd"/>.</summary>
    private sealed record Position(long Next, long TargetEnd, long SourceStart, long TimeMs);
}
