using Platform.Dashboard.Records.Views;
using Platform.Dashboard.Records.Writing;
using Platform.Protocol.Records;

namespace Platform.Dashboard.Features.Messages;

/// <summary>Headers as text, with one <c>name: value</c> per line.</summary>
internal static class HeaderLines
{
    public static string Line(string name, string? value) => VisibleText.Line($"{name}: {value}").Trim();

    /// <summary>Whether parsing the header's line gives the same header.</summary>
    public static bool IsPlainText(RecordHeader header) => ParseLine(LineOf(header)) is { Value: { } parsedValue } parsed
        && parsed.Key == header.Key && header.Value is { } value && value.Span.SequenceEqual(parsedValue.Span);

    /// <summary>Parses the lines. A line that shows one of the <paramref name="originals"/> gives that header, which may be binary or null.</summary>
    /// <exception cref="DraftException">A line is not a header.</exception>
    public static List<RecordHeader> Parse(string text, IEnumerable<RecordHeader> originals)
    {
        var unused = originals.GroupBy(LineOf).ToDictionary(same => same.Key, same => new Queue<RecordHeader>(same));
        var headers = new List<RecordHeader>();
        foreach (var line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            if (unused.TryGetValue(line, out var same) && same.TryDequeue(out var original))
                headers.Add(original);
            else
                headers.Add(ParseLine(line) ?? throw new DraftException($"headers: '{line}' must have the form name: value"));
        }
        return headers;
    }

    private static string LineOf(RecordHeader header) => Line(header.Key, header.Value is { } value ? RecordView.HeaderText(value) : null);

    private static RecordHeader? ParseLine(string line)
    {
        var colon = line.IndexOf(':', StringComparison.Ordinal);
        if (colon <= 0)
            return null;
        var name = line[..colon].Trim();
        return new RecordHeader(name, PlainEncoder.Utf8($"header {name}", line[(colon + 1)..].Trim()));
    }
}
