using Platform.Sql.Parsing;
using Platform.Sql.Planning.Statements;
using Platform.Sql.Syntax;
using Platform.Sql.Types;

namespace Platform.Sql.Tests.Server;

[Trait("Suite", "Slow")]
public sealed class SyntaxPageTests(DevFixture dev) : IClassFixture<DevFixture>
{
    [Fact]
    public async Task The_examples_run_and_the_CLI_warns_of_skipped_records()
    {
        await File.WriteAllTextAsync(dev.PathOf("examples.sql"), string.Concat(Manual.Blocks("sql-syntax.md", "sql")));

        var (exitCode, output) = await ClientScript.PlatformAsync("sql", dev.SqlUrl, "--file", dev.PathOf("examples.sql"));

        Assert.True(exitCode == 0, output);
        Assert.Matches(@"ann +Oslo +19\.90\n", output);
        Assert.Matches(@"processing\.\S+\.source +Cannot read the value as JSON", output);
        Assert.Matches(@"warning: Skipped offset 0 of purchases-\d: Cannot read the value as JSON", output);
    }

    [Fact]
    public void The_page_lists_all_properties_of_the_WITH_clause()
    {
        var page = Manual.Read("sql-syntax.md");
        var create = (CreateSource)StatementParser.Parse("CREATE STREAM s WITH (zzzzzzzzzzzz=1);", new Dictionary<string, SqlType>());

        var accepted = Assert.Throws<SqlException>(() => WithClause.Of(create)).Reason.Split("It accepts ")[1].TrimEnd('.').Split(", ");

        Assert.All(accepted, name => Assert.Contains($"`{name}`", page));
    }
}
