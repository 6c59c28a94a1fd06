using System.Text.RegularExpressions;

namespace Platform.Architecture;

/// <summary>The folders of one project from the ground up, as folders.md lists them.</summary>
internal sealed partial class RoomOrder(string project, IReadOnlyList<string> folders)
{
    private const int Unlisted = -2;
    private const int Ground = -1;

    // The binary has the product's own name, which its namespaces do not repeat.
    private readonly string _namespace = project == "Platform" ? "Platform." : $"Platform.{project.Split('.')[0]}.";

    /// <summary>The project's folder below `src`.</summary>
    public string Project => project;

    /// <summary>Reads each row of a table whose first cell names a project and whose second one its folders.</summary>
    public static IEnumerable<RoomOrder> Read(IEnumerable<string> lines) =>
        from line in lines
        let row = Row().Match(line)
        where row.Success
        select new RoomOrder(row.Groups["project"].Value, row.Groups["folders"].Value.Split(", "));

    /// <summary>Folders that hold others which stand below them: code in a folder sees its parent's types without a `using`.</summary>
    public IEnumerable<string> Misplaced() =>
        from inner in folders.Index()
        from outer in folders.Index()
        where inner.Item.StartsWith(outer.Item + "/", StringComparison.Ordinal) && inner.Index < outer.Index
        select $"{project}: {inner.Item} stands below {outer.Item}, which holds it";

    /// <summary>What is wrong with a file: a folder that is not listed, or the lines that use one further up.</summary>
    public IEnumerable<string> ProblemsOf(SourceFile file)
    {
        var own = PlaceOf(file.Path[$"src/{project}/".Length..].Replace('/', '.'));
        if (own == Unlisted)
            return [$"{file.Path}: folders.md does not say where its folder stands"];
        return from line in file.Lines.Index()
               from name in Names().Matches(line.Item.Split("//")[0])
               where name.Value.StartsWith(_namespace, StringComparison.Ordinal) && PlaceOf(name.Value[_namespace.Length..] + ".") > own
               select $"{file.Path}:{line.Index + 1} climbs to {name.Value}";
    }

    // A file outside all folders is seen by all, and so stands below them.
    private int PlaceOf(string dotted)
    {
        var folder = folders.Index().Where(f => dotted.StartsWith(f.Item.Replace('/', '.') + ".", StringComparison.Ordinal))
            .OrderByDescending(f => f.Item.Length).Select(f => (int?)f.Index).FirstOrDefault();
        return folder ?? (dotted.Count(c => c == '.') <= 1 ? Ground : Unlisted);
    }

    [GeneratedRegex(@"^\| `(?<project>[\w.]+)` \| (?<folders>\w+(/\w+)*(, \w+(/\w+)*)*) \|$")]
    private static partial Regex Row();

    [GeneratedRegex(@"\bPlatform(\.\w+)+")]
    private static partial Regex Names();
}
