using System.Buffers;
using System.Text.Json;
using Platform.Sql.Formats;
using Platform.Sql.Planning;
using Platform.Sql.Tests.Planning;
using Platform.Sql.Types;

namespace Platform.Sql.Tests.Cases;

/// <summary>Compares the result of a SELECT with the lines that a case expects from /query. Rows may come in any order.</summary>
internal static class ExpectedAnswers
{
    private const double Tolerance = 1e-9;

    public static void Check(JsonElement lines, LocalResult result)
    {
        var columns = result.Query.Columns;
        var expected = lines.EnumerateArray().ToList();
        if (expected.Select(line => line.Field("header")?.Text("schema")).FirstOrDefault() is { } schema && schema != ColumnText.Of(columns))
            throw new CaseFailedException($"The header is {ColumnText.Of(columns)}, not {schema}.");

        var rows = result.Rows.Take(result.Query.Limit ?? int.MaxValue).Select(row => (Columns: ToJson(columns, row.Columns), row.IsTombstone)).ToList();
        var printed = string.Join(" ", rows);
        foreach (var row in expected.Select(line => line.Field("row")).OfType<JsonElement>())
        {
            var isTombstone = row.Field("tombstone")?.GetBoolean() ?? false;
            var index = rows.FindIndex(actual => actual.IsTombstone == isTombstone && Matches(row.GetProperty("columns"), actual.Columns));
            if (index < 0)
                throw new CaseFailedException($"The row {row.GetRawText()} is not among {printed}.");
            rows.RemoveAt(index);
        }
        if (rows.Count > 0)
            throw new CaseFailedException($"The rows {string.Join(" ", rows)} are not expected.");
    }

    private static JsonElement ToJson(IReadOnlyList<Column> columns, Value[] row)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer))
        {
            writer.WriteStartArray();
            for (var i = 0; i < row.Length; i++)
                JsonValues.Write(writer, columns[i].Type, row[i]);
            writer.WriteEndArray();
        }
        return JsonElement.Parse(buffer.WrittenSpan);
    }

    private static bool Matches(JsonElement expected, JsonElement actual) => expected.ValueKind == actual.ValueKind && expected.ValueKind switch
    {
        JsonValueKind.Number => Math.Abs(expected.GetDouble() - actual.GetDouble()) <= Tolerance,
        JsonValueKind.Array => expected.GetArrayLength() == actual.GetArrayLength()
            && expected.EnumerateArray().Zip(actual.EnumerateArray(), Matches).All(isMatch => isMatch),
        JsonValueKind.Object => expected.GetPropertyCount() == actual.GetPropertyCount()
            && expected.EnumerateObject().All(field => actual.TryGetProperty(field.Name, out var value) && Matches(field.Value, value)),
        _ => expected.ToString() == actual.ToString(),
    };
}
