using Microsoft.AspNetCore.Mvc;
using Platform.Api.Http;
using Platform.Api.RestProxy.Reading;
using Platform.Client.Admin;
using Platform.Serialization.Text;

namespace Platform.Api.RestProxy.V3.Consume;

/// <summary>The query of a read, as it is documented.</summary>
internal sealed class ConsumeParameters
{
    [FromQuery(Name = "offset")]
    public string? Offset { get; init; }

    [FromQuery(Name = "timestamp")]
    public string? Timestamp { get; init; }

    [FromQuery(Name = "position")]
    public string? Position { get; init; }

    [FromQuery(Name = "max_records")]
    public int? MaxRecords { get; init; }

    [FromQuery(Name = "max_bytes")]
    public long? MaxBytes { get; init; }

    [FromQuery(Name = "wait_ms")]
    public int? WaitMs { get; init; }

    [FromQuery(Name = "key_format")]
    public string? KeyFormat { get; init; }

    [FromQuery(Name = "value_format")]
    public string? ValueFormat { get; init; }

    [FromQuery(Name = "group")]
    public string? Group { get; init; }

    [FromQuery(Name = "auto_commit")]
    public bool? AutoCommit { get; init; }

    [FromQuery(Name = "isolation_level")]
    public string? IsolationLevel { get; init; }

    [FromQuery(Name = "skip_missing")]
    public bool? SkipMissing { get; init; }

    [FromQuery(Name = "key")]
    public string? Key { get; init; }

    [FromQuery(Name = "header")]
    public string[]? Headers { get; init; }
}

/// <summary>What a reader asks for, checked; every limit has a name.</summary>
internal sealed record ConsumeQuery(
    ReadStart From, int MaxRecords, long MaxBytes, int WaitMs,
    RecordFormat Keys, RecordFormat Values, RecordFilter Filter)
{
    public const int DefaultRecords = 500;
    public const long DefaultBytes = 1024 * 1024;
    public const long MostBytes = 64 * 1024 * 1024;
    public const int DefaultWaitMs = 500;
    public const int MostWaitMs = 60_000;

    /// <summary>The group of a stream.</summary>
    public string? Group { get; private init; }

    public bool CommitsWhatIsSent { get; private init; }

    /// <param name="query">The parameters.</param>
    /// <param name="lastEventId">The header, which replaces the position unless it is empty.</param>
    /// <param name="isStream">False for a page.</param>
    /// <param name="subjects">Null unless the route is below /v3/topics.</param>
    /// <exception cref="ProblemException">422, with the parameter that is wrong.</exception>
    public static ConsumeQuery Read(ConsumeParameters query, string lastEventId, bool isStream, TopicSubjects? subjects)
    {
        var read = new ConsumeQuery(
            StartOf(query, lastEventId, isStream),
            (int)Limit("max_records", query.MaxRecords, DefaultRecords, RecordReader.MostRecords),
            Limit("max_bytes", query.MaxBytes, DefaultBytes, MostBytes),
            (int)Limit("wait_ms", query.WaitMs, DefaultWaitMs, MostWaitMs),
            RecordFormats.Parse(query.KeyFormat), RecordFormats.Parse(query.ValueFormat),
            new RecordFilter(query.Key, query.Headers ?? [], isTyped: subjects is not null))
        {
            Group = GroupOf(query, isStream),
            CommitsWhatIsSent = query.AutoCommit == true,
        };
        if (subjects is not { } known)
            return read;
        var withoutSubject = read.Values == RecordFormat.Auto ? RecordFormat.TypedOrAuto : read.Values;
        return read with { Keys = known.Keys, Values = known.HasValue ? RecordFormat.Typed : withoutSubject };
    }

    /// <exception cref="ProblemException">422, with the field that is wrong.</exception>
    public static ConsumeQuery ForPoll(PollRecordsRequest request, TopicSubjects? subjects)
    {
        var parameters = new ConsumeParameters
        {
            Offset = request.Offset,
            Position = request.Position,
            MaxRecords = request.MaxRecords,
            MaxBytes = request.MaxBytes,
            WaitMs = request.WaitMs,
            KeyFormat = request.KeyFormat,
            ValueFormat = request.ValueFormat,
            IsolationLevel = request.IsolationLevel,
            SkipMissing = request.SkipMissing,
            Key = request.Key,
            Headers = request.Headers?.ToArray(),
        };
        if (request.Offset is [>= '0' and <= '9', ..])
            throw ProblemException.Invalid($"offset '{request.Offset}': a new group starts at earliest or latest.");
        return Read(parameters, lastEventId: "", isStream: false, subjects);
    }

    private static ReadStart StartOf(ConsumeParameters query, string lastEventId, bool isStream)
    {
        if (query is { Offset.Length: > 0, Timestamp.Length: > 0 })
            throw ProblemException.Invalid("offset and timestamp are mutually exclusive.");
        var start = query.Offset ?? "";
        var position = PositionVector.Parse(lastEventId.Length > 0 ? lastEventId : query.Position);
        var place = query.Timestamp is { Length: > 0 } time ? At(Timestamp(time)) : Named(start, isStream);
        var begin = new ReadStart(position, place, Number(start))
        {
            IsolationLevel = ReadStart.ParseIsolationLevel("isolation_level", query.IsolationLevel),
            SkipsMissing = query.SkipMissing == true,
        };
        // A partition that the position lacks was added since, so that all of it is new to the reader.
        return position is null or { Next.Count: 0 } ? begin : begin with { Place = OffsetSpec.Earliest, Offset = null };
    }

    private static string? GroupOf(ConsumeParameters query, bool isStream)
    {
        if (string.IsNullOrEmpty(query.Group))
            return query.AutoCommit == true ? throw ProblemException.Invalid("auto_commit needs a group.") : null;
        if (!isStream)
            throw ProblemException.Invalid("group: request a stream, or read pages of a group with POST records:poll.");
        return query is { Timestamp.Length: > 0 }
            ? throw ProblemException.Invalid("group: a member starts at the committed offsets or at offset=earliest, not at a timestamp.")
            : query.Group;
    }

    // A page begins with the oldest record, a stream with the next one that comes.
    private static OffsetSpec? Named(string start, bool isStream) => start.ToLowerInvariant() switch
    {
        "" => isStream ? OffsetSpec.Latest : OffsetSpec.Earliest,
        "earliest" => OffsetSpec.Earliest,
        "latest" => OffsetSpec.Latest,
        _ when char.IsAsciiDigit(start[0]) => null,
        _ => throw ProblemException.Invalid($"offset '{start}': a number, earliest or latest is expected."),
    };

    private static long? Number(string start) => start.Length == 0 || !char.IsAsciiDigit(start[0]) ? null
        : long.TryParse(start, NumberStyles.None, CultureInfo.InvariantCulture, out var offset) ? offset
            : throw ProblemException.Invalid($"offset '{start}': a number, earliest or latest is expected.");

    private static long Limit(string name, long? wanted, long preset, long most) => wanted < 0
        ? throw ProblemException.Invalid($"{name} must be 0 or more.") : Math.Min(wanted ?? preset, most);

    // Below 0 the protocol has names for places, and no times.
    private static OffsetSpec At(long timestampMs) => timestampMs < 0 ? OffsetSpec.Earliest : OffsetSpec.ForTimestamp(timestampMs);

    private static long Timestamp(string text) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var ms) ? ms
            : TimeText.TryParseTimestamp(text, out var time)
                ? time.ToUnixTimeMilliseconds()
                : throw ProblemException.Invalid($"timestamp '{text}': milliseconds since 1970 or {TimeText.TimestampFormats} is expected.");
}
