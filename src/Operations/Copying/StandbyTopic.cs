using System.Buffers.Binary;
using Platform.Client.Consuming;
using Platform.Client.Producing;
using Platform.Operations.Services;
using Platform.Protocol.Records;

namespace Platform.Operations.Copying;

/// <summary>A link's copy of a service topic of its source. No service reads it before the handover.</summary>
/// <param name="Kind">The kind of the source's topic.</param>
/// <param name="Link">The name of the link.</param>
/// <param name="SourceTopic">The name of the source's topic.</param>
internal sealed record StandbyTopic(TopicKind Kind, string Link, string SourceTopic)
{
    /// <summary>The largest record of any service topic is a snapshot of a queue.</summary>
    public const int MaxRecordBytes = 64 << 20;

    private const string OffsetHeader = "platform.source.offset";
    private const string PassEndHeader = "platform.source.end";

    public string Name => $"{LinkedService.StandbyPrefix(Kind)}{Link}.{SourceTopic}";

    /// <summary>Returns null for any other topic.</summary>
    public static StandbyTopic? Of(MirrorTopic topic)
    {
        // Both a link and a topic can have dots in their names, so only the config separates the two.
        if (topic.Source.Split('/', 2) is not [var link, _])
            return null;
        return LinkedService.All.SelectMany(service => service.Kinds)
            .Select(kind => new StandbyTopic(kind, link, ""))
            .Where(prefix => topic.Name.StartsWith(prefix.Name, StringComparison.Ordinal))
            .Select(prefix => prefix with { SourceTopic = topic.Name[prefix.Name.Length..] })
            .FirstOrDefault();
    }

    /// <summary>The offset that a copied record has in the source.</summary>
    public static long SourceOffsetOf(in ConsumeResult record) => NumberOf(record, OffsetHeader)
        ?? throw new KafkaException(ErrorCode.InvalidRecord,
            $"A link has not written offset {record.Offset} of {record.TopicPartition}. Delete that topic.");

    /// <summary>The source's end offset when the link began a pass with this record, or null.</summary>
    public static long? PassEndOf(in ConsumeResult record) => NumberOf(record, PassEndHeader);

    /// <summary>The value of <see cref="MirrorTopic.SourceConfig"/>.</summary>
    public string SourceConfigFor(string identity) => $"{Link}/{identity}";

    public ProducerRecord CopyOf(in ConsumeResult record, long? passEnd = null)
    {
        var offset = HeaderOf(OffsetHeader, record.Offset);
        RecordHeader[] headers = passEnd is { } end ? [offset, HeaderOf(PassEndHeader, end)] : [offset];
        return new ProducerRecord(Name, record.Value, record.Key)
        {
            Partition = record.TopicPartition.Partition,
            Timestamp = record.Timestamp >= 0 ? record.Timestamp : null,
            Headers = headers,
        };
    }

    /// <summary>The copy has the same secrets as the service's topic, so it needs the same denials of Read.</summary>
    public IEnumerable<AclBinding> DenialsFor(IEnumerable<AclBinding> acls)
    {
        var ofTopic = new AclBindingFilter(AclResourceType.Topic, SourceTopic, AclPatternType.Match);
        return acls.Where(ofTopic.Matches)
            .Where(acl => acl is { Permission: AclPermission.Deny, Operation: AclOperation.Read or AclOperation.All })
            .Select(acl => acl with
            {
                ResourceName = Name,
                PatternType = AclPatternType.Literal,
                Operation = AclOperation.Read,
            })
            .Distinct();
    }

    /// <summary>Describes the topic for its creation.</summary>
    public StateTopic Layout(AdminClient target, int partitions, string identity)
    {
        var standby = TopicKinds.Standby;
        var kind = new TopicKind(standby.Id, standby.Owner, standby.Role, Name)
        {
            Partitions = partitions,
            CleanupPolicy = Kind.CleanupPolicy,
            Configs = standby.Configs,
            Operations = standby.Operations,
        };
        return new StateTopic(kind, target)
        {
            Configs = new Dictionary<string, string> { [MirrorTopic.SourceConfig] = SourceConfigFor(identity) },
        };
    }

    private static RecordHeader HeaderOf(string key, long number)
    {
        var value = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(value, number);
        return new(key, value);
    }

    private static long? NumberOf(in ConsumeResult record, string key)
    {
        foreach (var header in record.Headers)
        {
            if (header.Key == key && header.Value is { Length: sizeof(long) } value)
                return BinaryPrimitives.ReadInt64BigEndian(value.Span);
        }
        return null;
    }
}
