namespace Platform.Architecture;

/// <summary>Each project's folders have an order, and none uses what stands above it; folders.md lists them.</summary>
public sealed class RoomTests
{
    private static readonly RoomOrder[] Projects = [.. RoomOrder.Read(File.ReadLines(Repository.PathOf("tests/Architecture/folders.md")))];

    [Fact]
    public void Every_project_with_folders_lists_them() => Assert.Equal(
        SourceTree.Below("src").Select(file => file.Path.Split('/')).Where(path => path.Length > 3).Select(path => path[1]).Distinct().Order(),
        Projects.Select(project => project.Project).Order());

    [Fact]
    public void A_folder_stands_above_the_one_that_holds_it() => Assert.Empty(Projects.SelectMany(project => project.Misplaced()));

    [Fact]
    public void No_folder_uses_one_that_stands_above_it() => Assert.Empty(
        from project in Projects
        from file in SourceTree.Below($"src/{project.Project}").Concat(SourceTree.PagesBelow($"src/{project.Project}"))
        from problem in project.ProblemsOf(file)
        select problem);

    // A folder could climb unseen by what its project imports for all of its files.
    [Fact]
    public void What_a_project_imports_for_all_its_files_lies_in_other_projects() => Assert.Empty(
        from project in Projects
        from line in File.ReadLines(Path.Combine(SourceTree.Root, "src", project.Project, $"{project.Project}.csproj"))
        where line.Contains($"<Using Include=\"Platform.{project.Project}", StringComparison.Ordinal)
        select line);

    [Fact]
    public void A_using_that_climbs_is_named_with_its_file_and_line()
    {
        var shop = RoomOrder.Read(["| project | folders |", "|---|---|", "| `Shop` | Goods, Orders, Orders/Returns |"]).Single();

        string[] Problems(string path, params string[] lines) => [.. shop.ProblemsOf(new SourceFile(path, lines))];

        Assert.Empty(Problems("src/Shop/Orders/Order.cs", "using Platform.Shop.Goods;", "using Platform.Other.Orders;", "// Platform.Shop.Orders.Returns"));
        Assert.Equal(["src/Shop/Goods/Item.cs:2 climbs to Platform.Shop.Orders"],
            Problems("src/Shop/Goods/Item.cs", "using System;", "using Platform.Shop.Orders;"));
        Assert.Equal(["src/Shop/Orders/Order.cs:1 climbs to Platform.Shop.Orders.Returns.Refund"],
            Problems("src/Shop/Orders/Order.cs", "var refund = new Platform.Shop.Orders.Returns.Refund();"));
        Assert.Equal(["src/Shop/Order.cs:1 climbs to Platform.Shop.Goods"], Problems("src/Shop/Order.cs", "using Platform.Shop.Goods;"));
        Assert.Equal(["src/Shop/Cellar/Rat.cs: folders.md does not say where its folder stands"], Problems("src/Shop/Cellar/Rat.cs", ""));
    }

    [Fact]
    public void The_binary_has_rooms_too_though_its_namespaces_do_not_repeat_its_name()
    {
        var binary = RoomOrder.Read(["| `Platform` | Hosting, Commands |"]).Single();

        Assert.Empty(binary.ProblemsOf(new SourceFile("src/Platform/Commands/Run.cs", ["using Platform.Hosting;", "using Platform.Broker.Hosting;"])));
        Assert.Single(binary.ProblemsOf(new SourceFile("src/Platform/Hosting/Host.cs", ["using Platform.Commands;"])));
    }
}
