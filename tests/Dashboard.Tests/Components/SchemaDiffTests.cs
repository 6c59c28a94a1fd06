using Bunit;
using Platform.Dashboard.Features.Schemas;

namespace Platform.Dashboard.Tests.Components;

public sealed class SchemaDiffTests : ComponentTest
{
    private const string Before = "{\n  1\n  2\n  3\n  4\n  5\n  old,\n  last\n}";
    private const string After = "{\n  1\n  2\n  3\n  4\n  5\n  new,\n  last,\n  <b>more</b>\n}";

    [Fact]
    public void Lines_that_differ_stand_beside_each_other_and_are_marked()
    {
        var diff = Show(isSideBySide: true);

        Assert.Equal(["  old,"], TextsOf(diff, ".removed"));
        Assert.Equal(["  new,", "  <b>more</b>"], TextsOf(diff, ".added"));
        Assert.Equal(["removed", "added", "added"], TextsOf(diff, ".diff-sign .sr-only"));
    }

    [Fact]
    public void In_one_column_what_was_removed_comes_first()
    {
        var diff = Show(isSideBySide: false);

        Assert.Equal(["  old,", "  new,", "  <b>more</b>"], TextsOf(diff, ".removed, .added"));
        // A wider cell would add empty columns, which take their width from the text.
        Assert.Equal("4", diff.Find(".diff-fold td").GetAttribute("colspan"));
    }

    [Fact]
    public async Task Equal_lines_are_folded_until_somebody_wants_them()
    {
        var diff = Show(isSideBySide: true);
        Assert.Equal("3 unchanged lines", diff.Find(".diff-fold").TextContent);

        await diff.Find(".diff-fold button").ClickAsync();

        Assert.Empty(diff.FindAll(".diff-fold"));
        Assert.Equal(10, diff.FindAll("tbody tr").Count);
    }

    private IRenderedComponent<SchemaDiff> Show(bool isSideBySide) => Render<SchemaDiff>(diff => diff
        .Add(one => one.Before, Before).Add(one => one.After, After).Add(one => one.IsSideBySide, isSideBySide));

    private static IEnumerable<string> TextsOf(IRenderedComponent<SchemaDiff> diff, string selector) => diff.FindAll(selector).Select(part => part.TextContent);
}
