using System.Text.RegularExpressions;

namespace Platform.Architecture;

/// <summary>
/// Each admin operation is in the CLI, the REST proxy and the dashboard, or front-ends.md gives the reason for the gap.
/// </summary>
public sealed class FrontEndTests
{
    private const string Gap = "no: ";

    private static readonly string[] Folders = ["src/Platform/Commands", "src/Api/RestProxy", "src/Dashboard"];

    private static readonly string[][] Rows =
    [
        .. File.ReadLines(Repository.PathOf("tests/Architecture/front-ends.md"))
            .Where(line => line.StartsWith("| ", StringComparison.Ordinal)).Skip(1)
            .Select(line => line.Split('|', StringSplitOptions.TrimEntries)[1..^1]),
    ];

    [Fact]
    public void A_front_end_calls_an_operation_exactly_if_the_table_says_so()
    {
        var sources = Array.ConvertAll(Folders, folder => string.Join(
            '\n', SourceTree.Below(folder).Concat(SourceTree.PagesBelow(folder)).SelectMany(file => file.Lines)));

        var wrong =
            from row in Rows
            from column in Enumerable.Range(0, Folders.Length)
            let cell = row[column + 2]
            let isCalled = row[1].Split(", ").Any(call => Regex.IsMatch(sources[column], $@"\b{Regex.Escape(call.Trim('`'))}\b"))
            where isCalled ? cell != "yes" : !cell.StartsWith(Gap, StringComparison.Ordinal)
            select $"{row[0]}: {Folders[column]} {(isCalled ? "has it" : "lacks it")}, but the table says '{cell}'";

        Assert.Empty(wrong);
    }

    [Fact]
    public void The_table_has_every_class_of_the_operations_layer()
    {
        string[] helpers =
            ["LedPartitions", "MistakenOffsets", "OperationException", "PartitionNames", "ResetPlan", "Selection", "Visibility"];
        var calls = string.Join(' ', Rows.Select(row => row[1]));

        var classes = SourceTree.Below("src/Operations/Admin").Select(file => Path.GetFileNameWithoutExtension(file.Path));

        Assert.DoesNotContain(classes.Except(helpers), name => !calls.Contains($"`{name}", StringComparison.Ordinal));
    }
}
