using System.Text.Json;
using System.Text.Json.Serialization;
using Platform.Client.Producing;
using Platform.Operations.Services;

namespace Platform.Operations.Copying;

/// <summary>A record of <see cref="HandoverLog"/>. It adds the members that are set to a status.</summary>
internal sealed record HandoverEntry(string Id)
{
    public Handover? Handover { get; init; }

    public HandoverClaim? Claim { get; init; }

    public string? Problem { get; init; }

    public ImportedItem? Item { get; init; }

    public bool? IsDone { get; init; }
}

/// <summary>The topic in which links hand their standby copies to the target's services. The first handover with an
/// id counts, and so does its first claim.</summary>
internal sealed class HandoverLog(AdminClient admin)
{
    /// <summary>After this time, another server may replace one that has crashed during its import.</summary>
    public const int ClaimMs = 120_000;

    private readonly StateTopic _topic = new(TopicKinds.Handovers, admin);

    public Task CreateAsync(CancellationToken cancellation) => _topic.CreateIfMissingAsync(cancellation);

    /// <summary>Returns 0 if the topic does not exist.</summary>
    public async Task<long> EndOffsetAsync(CancellationToken cancellation)
    {
        var error = (await admin.DescribeTopicsAsync([_topic.Name], cancellation))[0].Error;
        return error == ErrorCode.UnknownTopicOrPartition ? 0 : await _topic.EndOffsetAsync(cancellation);
    }

    /// <summary>The handovers by id.</summary>
    public async Task<Dictionary<string, HandoverStatus>> ReadAsync(CancellationToken cancellation)
    {
        var all = new Dictionary<string, HandoverStatus>();
        if (await EndOffsetAsync(cancellation) > 0)
            await _topic.ReadToEndAsync(record => Apply(all, Parse(record.Value)), cancellation);
        return all;
    }

    public async Task AppendAsync(HandoverEntry entry, CancellationToken cancellation)
    {
        var producer = StateTopic.CreateProducer(ProducerOptions.From(admin.Cluster.Options) with
        {
            LingerMs = 0,
            MaxRequestSize = StandbyTopic.MaxRecordBytes,
            BufferMemory = StandbyTopic.MaxRecordBytes,
        });
        try
        {
            var value = JsonSerializer.SerializeToUtf8Bytes(entry, HandoverJson.Default.HandoverEntry);
            await SendAsync(new ProducerRecord(_topic.Name, value) { Partition = 0 }).WaitAsync(cancellation);
        }
        finally
        {
            await producer.CloseAsync(TimeSpan.Zero);
        }

        // AsTask would continue on the thread pool, outside the simulator.
        async Task SendAsync(ProducerRecord record) => await producer.SendAsync(record, cancellation);
    }

    /// <summary>Hands over the standby copies once all mirror topics have stopped. It can be repeated.</summary>
    public async Task HandOverAsync(LinkStatus link, bool isSourceLost, CancellationToken cancellation)
    {
        if (link.Standbys.Count == 0 || !link.HasStopped)
            return;
        await CreateAsync(cancellation);
        var earlier = (await ReadAsync(cancellation)).Values.Select(status => status.Handover).ToList();
        var createdMs = link.Mirrors.Select(mirror => mirror.Topic.CreatedMs).ToList();
        var topics = link.Mirrors.ToDictionary(mirror => mirror.Topic.Name, IdlePeriodOf);
        var isFailover = isSourceLost && link.Mirrors.All(mirror => mirror.Topic.Stopped == MirrorTopic.FailedOver);
        foreach (var (topic, standby) in link.Standbys)
        {
            var service = LinkedService.Of(standby.Kind)!;
            // A copy can outlive its mirror topics, as after a drill. Later mirror topics need another handover.
            var prefix = $"{topic.Metadata.Id}.";
            var ofCopy = earlier.FindAll(one => one.Id.StartsWith(prefix, StringComparison.Ordinal));
            if (standby.Kind != service.Definitions || ofCopy.Exists(one => one.TimeMs > createdMs.Min()))
                continue;
            var id = $"{prefix}{ofCopy.Count}";
            var progress = await CopiesOfAsync(link, service.Progress, cancellation);
            var definitions = await CopyOfAsync(topic, standby, cancellation);
            var nowMs = admin.Cluster.Options.TimeProvider.GetUtcNow().ToUnixTimeMilliseconds();
            // With a slow clock, the handover would seem to be that of earlier topics, and would be repeated.
            var timeMs = Math.Max(nowMs, createdMs.Max() + 1);
            var handover = new Handover(id, link.Name, service.Name, timeMs, isFailover, definitions, progress, topics)
            {
                FailoverEnds = service == LinkedService.Queries ? FailoverEndsOf(link) : null,
                Usage = await CopiesOfAsync(link, service.Usage, cancellation),
            };
            await AppendAsync(new(id) { Handover = handover }, cancellation);
        }
    }

    private static Dictionary<string, IReadOnlyList<long>> FailoverEndsOf(LinkStatus link) => link.Mirrors
        .Where(mirror => IdlePeriodOf(mirror) != IdlePeriod.Always)
        .ToDictionary(mirror => mirror.Topic.Name, mirror => mirror.Topic.SwitchOffsets);

    // After the promotion of some topics, the source's queries can still read them and write to them.
    private static IdlePeriod? IdlePeriodOf(MirrorStatus mirror) =>
        mirror is { Topic.Stopped: MirrorTopic.Promoted, Lag: > 0 } ? null : mirror.IdlePeriod;

    private static HandoverEntry? Parse(ReadOnlyMemory<byte>? value)
    {
        try
        {
            return JsonSerializer.Deserialize(value.GetValueOrDefault().Span, HandoverJson.Default.HandoverEntry);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static void Apply(Dictionary<string, HandoverStatus> all, HandoverEntry? entry)
    {
        if (entry?.Handover is { } handover && !all.ContainsKey(entry.Id))
        {
            // An earlier handover that no server has imported would bring back an outdated state.
            var outdated = all.Where(one => one.Value.Handover.Definitions.Topic == handover.Definitions.Topic);
            foreach (var (id, earlier) in outdated.ToList())
                all[id] = earlier with { IsDone = true };
            all[entry.Id] = new(handover);
        }
        if (entry is null || !all.TryGetValue(entry.Id, out var status) || status.IsDone)
            return;
        var mayClaim = status.Claim is not { } held || held.Server == entry.Claim?.Server
            || entry.Claim?.TimeMs >= held.TimeMs + ClaimMs;
        all[entry.Id] = status with
        {
            Claim = mayClaim ? entry.Claim ?? status.Claim : status.Claim,
            Problem = entry.Problem ?? status.Problem,
            Items = entry.Item is null ? status.Items : status.Items.Add(entry.Item),
            IsDone = entry.IsDone == true,
        };
    }

    private async Task<List<HandedCopy>> CopiesOfAsync(LinkStatus link, TopicKind? kind, CancellationToken cancellation)
    {
        var copies = new List<HandedCopy>();
        foreach (var (topic, standby) in link.Standbys.Where(one => one.Standby.Kind == kind))
            copies.Add(await CopyOfAsync(topic, standby, cancellation));
        return copies;
    }

    private async Task<HandedCopy> CopyOfAsync(MirrorTopic topic, StandbyTopic standby, CancellationToken cancellation)
    {
        var partitions = topic.Partitions();
        var ends = await admin.OffsetsAsync(partitions, OffsetSpec.Latest, cancellation);
        return new(topic.Name, standby.SourceTopic, [.. partitions.Order().Select(partition => ends[partition])]);
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(HandoverEntry))]
internal sealed partial class HandoverJson : JsonSerializerContext;
