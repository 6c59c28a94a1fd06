using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Platform.Architecture;

/// <summary>
/// The two rules of .editorconfig that a build does not check. <c>dotnet format</c> fixes both, but it needs a second
/// compilation of the solution to find them.
/// </summary>
public sealed class StyleTests
{
    [Fact]
    public void Using_directives_are_sorted() => Assert.Empty(
        from file in SourceTree.Below("src", "tests", "bench")
        let keys = file.Syntax.Usings.Select(SortKey).ToList()
        where !keys.SequenceEqual(keys.Order(StringComparer.OrdinalIgnoreCase))
        select file.Path);

    [Fact]
    public void Fields_and_properties_are_not_qualified_with_this() => Assert.Empty(
        from file in SourceTree.Below("src", "tests", "bench")
        from access in file.Syntax.DescendantNodes().OfType<MemberAccessExpressionSyntax>()
        where access is { Expression: ThisExpressionSyntax, Parent: not InvocationExpressionSyntax }
        select $"{file.Path}: {access}");

    // Namespaces come first, then static imports, then aliases. System comes first in each group.
    private static string SortKey(UsingDirectiveSyntax import)
    {
        if (import.Alias is { } alias)
            return $"2 {alias.Name}";
        var name = import.NamespaceOrType.ToString();
        var group = import.StaticKeyword == default ? 0 : 1;
        return $"{group} {(name.Split('.')[0] == "System" ? 0 : 1)} {name}";
    }
}
