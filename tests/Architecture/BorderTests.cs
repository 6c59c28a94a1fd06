using System.Text.Json.Nodes;
using System.Xml.Linq;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Platform.Architecture;

/// <summary>Who may import whom, and what the pure core may not touch; see ARCHITECTURE.md.</summary>
public sealed class BorderTests
{
    private static readonly string[] PureFolders =
    [
        "src/Cluster", "src/Connect/Herding", "src/Operations/Explanations", "src/Streams/Operators",
        "src/Streams/Topologies",
    ];

    private static readonly string[] ImpureNamespaces =
        ["System.IO", "System.Net", "System.Net.Sockets", "System.Threading.Tasks", "System.Threading.Channels", "Microsoft.Extensions.Logging"];

    private static readonly string[] ImpureCalls =
    [
        "DateTime.Now", "DateTime.UtcNow", "DateTimeOffset.UtcNow", "DateTimeOffset.Now", "Stopwatch.GetTimestamp", "Stopwatch.StartNew",
        "Environment.TickCount", "Environment.TickCount64", "Random.Shared", "Guid.NewGuid", "Task.Run", "Task.Delay", "Thread.Sleep",
        "File.ReadAllText", "File.WriteAllText", "Parallel.ForEach", "Uuid.Random", "RandomNumberGenerator.GetBytes",
    ];

    private static readonly string[] Servers =
    [
        "src/Broker", "src/Api", "src/Api.Common", "src/Connect/Server", "src/Sql/Server", "src/Dashboard",
        "src/Operations", "src/Platform",
    ];

    public static TheoryData<string> Projects =>
        [.. new DirectoryInfo(Path.Combine(SourceTree.Root, "src")).GetDirectories().Select(folder => folder.Name)];

    [Theory]
    [MemberData(nameof(Projects))]
    public void A_project_references_only_what_the_design_allows(string project)
    {
        var row = File.ReadLines(Path.Combine(SourceTree.Root, "ARCHITECTURE.md"))
            .Single(line => line.StartsWith($"| `src/{project}` |", StringComparison.Ordinal));
        var allowed = row.Split('|')[^2].Split(',', StringSplitOptions.TrimEntries);
        var file = XDocument.Load(Path.Combine(SourceTree.Root, "src", project, project + ".csproj"));

        var referenced = file.Descendants("ProjectReference").Select(r => Path.GetFileNameWithoutExtension((string)r.Attribute("Include")!));

        Assert.Subset(allowed.ToHashSet(), referenced.ToHashSet());
    }

    // The last two cases show that the test finds these packages, including transitive ones.
    [Theory]
    [InlineData("Api")]
    [InlineData("Dashboard")]
    [InlineData("Testing.Host")]
    [InlineData("Connect")]
    [InlineData("Sql", "RocksDB")]
    [InlineData("Connectors", "Npgsql", "MySql", "Sqlite")]
    public void A_project_restores_only_the_databases_that_it_uses(string project, params string[] expected)
    {
        string[] databases = ["RocksDB", "Npgsql", "MySql", "Sqlite", "SqlClient", "DuckDB"];
        var assets = Path.Combine(SourceTree.Root, "artifacts", "obj", project, "project.assets.json");

        var restored = JsonNode.Parse(File.ReadAllText(assets))!["libraries"]!.AsObject();

        Assert.Equal(expected, databases.Where(name =>
            restored.Any(library => library.Key.Contains(name, StringComparison.OrdinalIgnoreCase))));
    }

    [Fact]
    public void The_pure_core_imports_no_input_or_output() => Assert.Empty(
        from file in SourceTree.Below(PureFolders)
        from import in file.Syntax.Usings
        where ImpureNamespaces.Contains(import.Name?.ToString())
        select $"{file.Path}: using {import.Name}");

    [Fact]
    public void The_pure_core_asks_neither_clock_nor_chance() => Assert.Empty(
        from file in SourceTree.Below(PureFolders)
        from access in file.Syntax.DescendantNodes().OfType<MemberAccessExpressionSyntax>()
        where ImpureCalls.Contains(access.ToString())
        select $"{file.Path}: {access}");

    [Fact]
    public void The_pure_core_awaits_nothing() => Assert.Empty(
        from file in SourceTree.Below(PureFolders)
        from wait in file.Syntax.DescendantNodes().OfType<AwaitExpressionSyntax>()
        select $"{file.Path}: {wait}");

    // A client that was forgotten would work until somebody secures the cluster.
    [Fact]
    public void Whoever_says_where_brokers_are_says_how_to_log_in_there() => Assert.Empty(
        from file in SourceTree.Below(Servers)
        from initializer in file.Syntax.DescendantNodes().OfType<InitializerExpressionSyntax>()
        let settings = initializer.Expressions.OfType<AssignmentExpressionSyntax>().ToDictionary(one => one.Left.ToString(), one => one.Right)
        where settings.GetValueOrDefault("BootstrapServers") is not (null or LiteralExpressionSyntax) && !settings.ContainsKey("Security")
        select $"{file.Path}: {initializer.Parent}");

    [Fact]
    public void Settings_of_secured_clients_are_read_in_one_place_for_each_kind_of_client() => Assert.Equal(
        ["src/Broker/Security/NodeSecurity.cs", "src/Platform/Hosting/ClientProperties.cs", "src/Platform/Hosting/DevSecurity.cs"],
        from file in SourceTree.Below(Servers)
        where file.Syntax.DescendantNodes().OfType<MemberAccessExpressionSyntax>()
            .Any(access => access.ToString() is "ClientSecurity.FromProperties" or "ClientSecurity.FromSettings")
        select file.Path);

    [Fact]
    public void Every_api_handler_stands_in_the_handler_table()
    {
        var code = string.Concat(SourceTree.Below("src/Broker").SelectMany(file => file.Lines));

        var missing = from file in SourceTree.Below("src/Broker/Apis")
                      let name = Path.GetFileNameWithoutExtension(file.Path)
                      where name.EndsWith("Handler", StringComparison.Ordinal)
                          && !code.Contains($"new {name}(", StringComparison.Ordinal) && !code.Contains($"new {name}<", StringComparison.Ordinal)
                      select $"{file.Path} is in no row of the table in src/Broker/Hosting";

        Assert.Empty(missing);
    }
}
