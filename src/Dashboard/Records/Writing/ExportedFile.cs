using System.Text;
using System.Text.Json;

namespace Platform.Dashboard.Records.Writing;

/// <summary>The records of a JSON or NDJSON export, ready to be produced again.</summary>
/// <param name="Records">In the order in which they were written to each partition.</param>
/// <param name="Uncommitted">The number of records that were left out because they are not committed.</param>
internal sealed record ExportedFile(IReadOnlyList<RecordDraft> Records, int Uncommitted)
{
    public const int MaxBytes = 16 * 1024 * 1024;

    private static readonly UTF8Encoding StrictUtf8 =
        new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <summary>Reads a file for an import into a topic, whose subjects provide the schemas.</summary>
    /// <exception cref="DraftException">The file is not an export, or a record cannot be imported.</exception>
    public static ExportedFile Read(byte[] file, string topic)
    {
        var records = new List<ExportedRecord>();
        foreach (var (index, (line, element)) in Parse(ToUtf8(file)).Index())
        {
            var place = $"Record {index + 1} in line {line}";
            try
            {
                records.Add(ExportedRecord.Read(element, topic, place));
            }
            catch (Exception error) when (error is DraftException or InvalidOperationException or FormatException)
            {
                throw new DraftException($"{place}: {error.Message}", error);
            }
        }

        // An export lists the latest record first by default. In that order, compaction would keep the oldest value.
        var committed = records.FindAll(static record => record.IsCommitted);
        if (committed.TrueForAll(static record => record.Offset is not null))
            committed = [.. committed.OrderBy(static record => record.Offset)];
        else if (committed.Exists(static record => record.Offset is not null))
            throw new DraftException("Some records lack an offset, so their order is unknown. Add their offsets.");
        if (committed.Count is 0 or > RecordWriter.MaxRecords)
        {
            throw new DraftException($"The file has {Words.Count(committed.Count, "committed record")}. "
                + $"An import takes between 1 and {Words.Number(RecordWriter.MaxRecords)}.");
        }
        return new ExportedFile(committed.ConvertAll(static record => record.Draft), records.Count - committed.Count);
    }

    // Editors on Windows add a byte order mark, and PowerShell writes UTF-16.
    private static byte[] ToUtf8(byte[] file)
    {
        try
        {
            using var reader = new StreamReader(
                new MemoryStream(file), StrictUtf8, detectEncodingFromByteOrderMarks: true);
            return StrictUtf8.GetBytes(reader.ReadToEnd());
        }
        catch (DecoderFallbackException error)
        {
            throw new DraftException("The file is not valid UTF-8. Save it as UTF-8, or export it again.", error);
        }
    }

    private static List<(int Line, JsonElement Record)> Parse(byte[] json)
    {
        if (json.AsSpan().TrimStart(" \t\r\n"u8) is not ([] or [(byte)'[' or (byte)'{', ..]))
            throw new DraftException("The file is not a JSON or NDJSON export. CSV cannot be imported.");
        var elements = new List<(int, JsonElement)>();
        var line = 1;
        var start = 0;
        var reader = new Utf8JsonReader(json, new JsonReaderOptions { AllowMultipleValues = true });
        try
        {
            while (reader.Read())
            {
                if (reader.CurrentDepth == 0 && reader.TokenType is JsonTokenType.StartArray or JsonTokenType.EndArray)
                    continue;
                line += json.AsSpan(start..(int)reader.TokenStartIndex).Count((byte)'\n');
                start = (int)reader.TokenStartIndex;
                elements.Add((line, JsonElement.ParseValue(ref reader)));
            }
        }
        catch (JsonException error)
        {
            throw new DraftException($"Line {error.LineNumber + 1} is not valid JSON. Is the file complete?", error);
        }
        return elements;
    }
}
