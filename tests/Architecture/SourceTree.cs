using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Platform.Architecture;

/// <summary>The repository's own source files, parsed once.</summary>
internal static class SourceTree
{
    // ANTLR writes this folder from the SQL grammar.
    private const string GeneratedParser = "/Parsing/Generated/";

    private static readonly Lazy<IReadOnlyList<SourceFile>> Files = new(Read);

    /// <summary>The folder with Platform.sln.</summary>
    public static string Root => Repository.Root;

    /// <summary>Every C# file below the given folders of the root.</summary>
    public static IEnumerable<SourceFile> Below(params string[] folders) => folders.SelectMany(FilesBelow);

    /// <summary>Every page and component below a folder of the root.</summary>
    public static IEnumerable<SourceFile> PagesBelow(string folder) => Read(folder, "*.razor");

    private static List<SourceFile> Read() =>
        [.. new[] { "src", "tests", "bench" }.SelectMany(folder => Read(folder, "*.cs"))];

    // A rule over no files would pass without checking anything.
    private static List<SourceFile> FilesBelow(string folder)
    {
        var files = Files.Value.Where(file => file.Path.StartsWith(folder + "/", StringComparison.Ordinal)).ToList();
        Assert.True(files.Count > 0, $"{folder} has no C# files.");
        return files;
    }

    private static IEnumerable<SourceFile> Read(string folder, string names) =>
        Directory.EnumerateFiles(Repository.PathOf(folder), names, SearchOption.AllDirectories)
            .Select(path => Path.GetRelativePath(Root, path).Replace(Path.DirectorySeparatorChar, '/'))
            .Where(path => !path.Contains("/obj/") && !path.Contains("/node_modules/") && !path.Contains(GeneratedParser))
            .Order(StringComparer.Ordinal)
            .Select(path => new SourceFile(path, File.ReadAllLines(Repository.PathOf(path))));
}

/// <summary>A file by its path from the root.</summary>
internal sealed record SourceFile(string Path, string[] Lines)
{
    private CompilationUnitSyntax? _syntax;

    /// <summary>The parsed file.</summary>
    public CompilationUnitSyntax Syntax =>
        _syntax ??= (CompilationUnitSyntax)CSharpSyntaxTree.ParseText(string.Join('\n', Lines)).GetRoot();
}
