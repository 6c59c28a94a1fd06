using System.Text.Json;
using Platform.Sql.Catalog;
using Platform.Sql.Parsing;
using Platform.Sql.Planning;
using Platform.Sql.Syntax;
using Platform.Sql.Types;

namespace Platform.Sql.Tests.Cases;

/// <summary>Compares the catalog with the streams and tables that a case expects afterwards.</summary>
internal static class ExpectedSources
{
    public static void Check(JsonElement expected, SqlCatalog catalog, string format)
    {
        var source = catalog.GetSource(expected.Text("name")!, default);
        Compare("type", expected.Text("type"), source.Kind.ToString());
        Compare("value format", FormatName(expected.Field("valueFormat")), source.ValueFormat.Name);
        if (expected.Field("keyFormat") is { } key)
        {
            Compare("key format", FormatName(key), source.KeyFormat.Name);
            Compare("window type", key.Text("windowType") ?? "", source.Window?.Type.ToString() ?? "");
            Compare("window size", key.Text("windowSize") ?? "", $"{source.Window?.SizeMs}");
        }
        if (expected.Text("schema") is not { } schema)
            return;
        var declared = (CreateSource)StatementParser.Parse($"CREATE STREAM S ({schema}) WITH (KAFKA_TOPIC='s');", catalog.Types);
        var columns = Print(declared.Columns.Select(definition => definition.Column));
        if (columns != Print(source.Columns))
            throw new CaseFailedException($"The columns are {Print(source.Columns)}, not {columns}.");

        string? FormatName(JsonElement? json) => (json?.Text("format") ?? json?.ToString())?.Replace("{FORMAT}", format, StringComparison.Ordinal);
    }

    private static string Print(IEnumerable<Column> columns) => ColumnText.Of(columns.OrderBy(column => column.Role != ColumnRole.Key));

    private static void Compare(string part, string? expected, string actual)
    {
        if (expected is not null && !expected.Equals(actual, StringComparison.OrdinalIgnoreCase))
            throw new CaseFailedException($"The {part} is '{actual}', not '{expected}'.");
    }
}
