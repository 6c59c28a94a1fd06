namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>A global transaction id.</summary>
/// <param name="Source">MySQL's server UUID with an optional tag, or MariaDB's replication domain.</param>
/// <param name="Number">The sequence number within the source.</param>
/// <param name="ServerId">MariaDB's originating server; null for MySQL.</param>
internal readonly record struct Gtid(string Source, long Number, long? ServerId = null)
{
    public static string SourceOf(ReadOnlySpan<byte> uuid, string tag = "") =>
        new Guid(uuid, bigEndian: true).ToString() + (tag.Length == 0 ? "" : $":{tag}");

    public override string ToString() => ServerId is { } server ? $"{Source}-{server}-{Number}" : $"{Source}:{Number}";
}

/// <summary>The content of the event that starts a transaction.</summary>
/// <param name="Id">Null if MySQL runs without GTIDs.</param>
/// <param name="CommitMicros">The commit time on the originating server, or 0 if it is unknown.</param>
/// <param name="IsBegin">Whether the event also stands for BEGIN, as in MariaDB.</param>
internal readonly record struct GtidEvent(Gtid? Id, long CommitMicros, bool IsBegin = false)
{
    private const int TimeSize = 7;

    private enum TaggedField { Uuid = 1, Number = 2, Tag = 3, LocalTime = 6, OriginalTime = 7 }

    public static GtidEvent Parse(BinlogEvent logged)
    {
        var body = new PacketReader(logged.Body);
        return logged.Type switch
        {
            EventType.MariaDbGtid => ParseMariaDb(body, logged.OriginId),
            EventType.TaggedGtid => ParseTagged(body),
            EventType.AnonymousGtid => ParseMySql(body) with { Id = null },
            _ => ParseMySql(body),
        };
    }

    private static GtidEvent ParseMariaDb(PacketReader body, long originId)
    {
        const int Standalone = 1;
        var number = body.Unsigned(8);
        var domain = body.Unsigned(4).ToString(CultureInfo.InvariantCulture);
        return new(new Gtid(domain, number, originId), CommitMicros: 0, IsBegin: (body.Byte() & Standalone) == 0);
    }

    private static GtidEvent ParseMySql(PacketReader body)
    {
        const int LogicalClockSize = 17;
        const long HasOriginalTime = 1L << 55;
        body.Take(1);
        var id = new Gtid(Gtid.SourceOf(body.Take(16).Span), body.Unsigned(8));
        if (body.Rest.Length < LogicalClockSize + TimeSize)
            return new(id, CommitMicros: 0);
        body.Take(LogicalClockSize);
        var local = body.Unsigned(TimeSize);
        return new(id, (local & HasOriginalTime) == 0 ? local : body.Unsigned(TimeSize));
    }

    private static GtidEvent ParseTagged(PacketReader body)
    {
        // The header has a version, a size and the id of the last required field.
        for (var index = 0; index < 3; index++)
            body.Varint();
        var uuid = new byte[16];
        var tag = "";
        long number = 0, micros = 0;
        while (!body.IsEmpty && (TaggedField)body.Varint() is var field and <= TaggedField.OriginalTime)
        {
            switch (field)
            {
                case TaggedField.Uuid:
                    uuid = Array.ConvertAll(uuid, _ => (byte)body.Varint());
                    break;
                case TaggedField.Number:
                    // The lowest bit is the sign.
                    number = body.Varint() >>> 1;
                    break;
                case TaggedField.Tag:
                    tag = body.Text(body.Varint());
                    break;
                case TaggedField.LocalTime or TaggedField.OriginalTime:
                    micros = body.Varint();
                    break;
                default:
                    body.Varint();
                    break;
            }
        }
        return new(new Gtid(Gtid.SourceOf(uuid, tag), number), micros);
    }
}
