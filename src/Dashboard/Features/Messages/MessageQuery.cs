using Microsoft.AspNetCore.WebUtilities;
using Platform.Dashboard.Records;
using Platform.Dashboard.Records.Decoding;
using Platform.Dashboard.Records.Filters;
using Platform.Dashboard.Records.Filters.Expressions;
using Platform.Dashboard.Records.Reading;
using Platform.Serialization.Text;

namespace Platform.Dashboard.Features.Messages;

/// <summary>What a person wants to see of a topic, as it stands in the address: a page can be shared, and an export finds the same.</summary>
public sealed record MessageQuery
{
    /// <summary>Value of <see cref="From"/> for messages as they come.</summary>
    public const string Live = "tail";

    /// <summary>Value of <see cref="From"/> for the latest value of each key.</summary>
    public const string LatestValues = "keys";

    /// <summary>Value of <see cref="In"/> for an expression instead of a text.</summary>
    public const string Expression = "expression";

    private static readonly TimeSpan MaxTime = TimeSpan.FromSeconds(30);

    /// <summary>newest, oldest, offset, time, tail or keys.</summary>
    public string From { get; private init; } = "newest";

    /// <summary>The offset, or the time in UTC.</summary>
    public string At { get; private init; } = "";

    /// <summary>Numbers of partitions, separated by commas; empty for all.</summary>
    public string Partitions { get; private init; } = "";

    /// <summary>What is looked for; empty for everything.</summary>
    public string Find { get; private init; } = "";

    /// <summary>key, value, headers or expression; empty for everywhere.</summary>
    public string In { get; private init; } = "";

    /// <summary>Fields that are columns, separated by blanks.</summary>
    public string Columns { get; private init; } = "";

    /// <summary>Leave out what consumers of committed records do not get.</summary>
    public bool CommittedOnly { get; private init; }

    /// <summary>How keys and values are read.</summary>
    public ContentFormats Formats { get; private init; }

    /// <summary>Where an earlier page ended.</summary>
    public string Next { get; init; } = "";

    /// <summary>True when not simply all messages are wanted.</summary>
    public bool IsSearch => Find.Length > 0;

    /// <summary>Reads the part of an address behind the question mark.</summary>
    public static MessageQuery Parse(string query)
    {
        var fields = QueryHelpers.ParseQuery(query);
        string Field(string name) => fields.TryGetValue(name, out var value) ? value.ToString() : "";
        return new MessageQuery
        {
            From = Field("from") is "oldest" or "offset" or "time" or Live or LatestValues ? Field("from") : "newest",
            At = Field("at"),
            Partitions = Field("p"),
            Find = Field("q"),
            In = Field("in"),
            Columns = Field("cols"),
            CommittedOnly = Field("committed") == "1",
            Formats = new ContentFormats(FormatOf(Field("kf")), FormatOf(Field("vf"))),
            // A position alone cannot continue a scan for latest values, which must know the keys of earlier pages.
            Next = Field("from") == LatestValues ? "" : Field("next"),
        };
    }

    /// <summary>The question for the engine.</summary>
    /// <exception cref="InputException">The expression is none.</exception>
    internal ScanRequest ToRequest(string topic) => new(topic, Start())
    {
        Partitions = PartitionNumbers(),
        Filter = Filter(),
        CommittedOnly = CommittedOnly,
        LatestValues = From == LatestValues ? new LatestValueScan() : null,
        Formats = Formats,
        MaxTime = MaxTime,
    };

    /// <summary>The fields that are columns.</summary>
    /// <exception cref="InputException">One of them is none.</exception>
    public IReadOnlyList<FieldPath> ColumnPaths() =>
        [.. Columns.Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).Select(FieldPath.Parse)];

    private static ContentFormat FormatOf(string text) => Enum.TryParse<ContentFormat>(text, ignoreCase: true, out var format) ? format : default;

    private ScanStart Start() => ScanPosition.TryParse(Next) is { } position ? ScanStart.After(position) : From switch
    {
        "oldest" => ScanStart.Oldest,
        "offset" => ScanStart.At(long.TryParse(At, CultureInfo.InvariantCulture, out var offset) ? offset : 0),
        "time" => ScanStart.Since(TimeText.TryParseTimestamp(At, out var time) ? time.ToUnixTimeMilliseconds() : 0),
        _ => ScanStart.Newest,
    };

    private List<int>? PartitionNumbers()
    {
        var numbers = Partitions.Split(',').Select(static text => int.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : -1)
            .Where(static number => number >= 0).ToList();
        return numbers.Count > 0 ? numbers : null;
    }

    private IRecordFilter? Filter() => Find.Length == 0 ? null : In switch
    {
        Expression => ExpressionParser.Parse(Find),
        "key" => new TextFilter(Find, SearchIn.Key),
        "value" => new TextFilter(Find, SearchIn.Value),
        "headers" => new TextFilter(Find, SearchIn.Headers),
        _ => new TextFilter(Find),
    };
}
