using System.Text.Json.Nodes;
using Platform.Dashboard.Features.Sql;

namespace Platform.Dashboard.Tests.Features.Sql;

public sealed class ResultRowsTests
{
    private static readonly ResultColumn[] Columns = [new("K", IsKey: true), new("N")];

    [Fact]
    public void A_change_of_a_table_updates_its_row_in_place_and_a_tombstone_removes_it()
    {
        var rows = new ResultRows(Columns, ResultMode.Table);

        rows.Add(["a", 1]);
        rows.Add(["b", 1]);
        rows.Add([null, 1]);
        rows.Add(["null", 1]);
        rows.Add(["a", 2]);
        rows.Add(["b", null], isTombstone: true);
        rows.Add(["unknown", null], isTombstone: true);

        Assert.Equal(["null=1", "=1", "a=2"], rows.Snapshot().Select(row => string.Join('=', row.Cells)));
    }

    [Theory]
    [InlineData(ResultMode.List, "0", "499")]
    [InlineData(ResultMode.Stream, "599", "100")]
    [InlineData(ResultMode.Table, "599", "100")]
    public void Only_a_bounded_number_of_rows_is_kept(ResultMode mode, string first, string last)
    {
        var rows = new ResultRows(Columns, mode);

        for (var key = 0; key < 600; key++)
            rows.Add([key, 1]);

        Assert.Equal((ResultRows.MaxRows, true), (rows.Snapshot().Length, rows.IsTruncated));
        Assert.Equal((first, last), (rows.Snapshot()[0].Cells[0], rows.Snapshot()[^1].Cells[0]));
    }

    [Fact]
    public void Long_keys_are_truncated_only_for_display()
    {
        var rows = new ResultRows(Columns, ResultMode.Table);
        var prefix = new string('x', ResultRows.MaxCellLength);

        rows.Add([prefix + "a", 1]);
        rows.Add([prefix + "b", 1]);

        Assert.Equal([prefix + "…", prefix + "…"], rows.Snapshot().Select(row => row.Cells[0]));
    }

    [Fact]
    public void Errors_that_can_quote_a_record_are_hidden_at_any_depth()
    {
        var result = new StatementResult("DESCRIBE CONNECTOR c;");
        var entity = JsonNode.Parse("""{"lastRecordError":"4111","queryErrors":[{"errorMessage":"4111"}],"status":{"tasks":[{"trace":"4111"}]}}""");

        result.Show(entity!.AsObject(), "hidden");

        Assert.Equal(["hidden", "hidden", """{"tasks":[{"trace":"hidden"}]}"""], result.Details.Select(detail => detail.Text));
    }
}
