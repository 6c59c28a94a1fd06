using System.Text.RegularExpressions;
using Markdig;
using Markdig.Extensions.AutoIdentifiers;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace Platform.Dashboard.Features.Manual;

/// <summary>Renders a page of the manual, whose links are written for a checkout of the repository.</summary>
internal static partial class ManualHtml
{
    private static readonly MarkdownPipeline Pipeline =
        new MarkdownPipelineBuilder().UsePipeTables().UseAutoIdentifiers(AutoIdentifierOptions.GitHub).DisableHtml().Build();

    /// <param name="markdown">The page.</param>
    /// <param name="manualPath">The URL path of the manual's index.</param>
    /// <param name="page">The name of the page.</param>
    /// <param name="hasPage">Whether the manual has a page of the given name.</param>
    public static string Render(string markdown, string manualPath, string page, Func<string, bool> hasPage)
    {
        var document = Markdown.Parse(CommentLine().Replace(markdown, ""), Pipeline);
        foreach (var link in document.Descendants<LinkInline>().ToList())
            Rewrite(link, manualPath, page, hasPage);

        // Wide code blocks and tables scroll, so the keyboard must be able to reach them.
        return document.ToHtml(Pipeline)
            .Replace("<pre>", """<pre tabindex="0">""", StringComparison.Ordinal)
            .Replace("<table>", """<table tabindex="0">""", StringComparison.Ordinal);
    }

    private static void Rewrite(LinkInline link, string manualPath, string page, Func<string, bool> hasPage)
    {
        if (link.IsImage)
        {
            link.Remove();
            return;
        }
        if (link.Url is null || WebUrl().IsMatch(link.Url))
            return;
        var match = ManualLink().Match(link.Url);
        var target = match.Groups["page"].Success ? match.Groups["page"].Value : page;
        if (!match.Success || !hasPage(target))
        {
            // Source files and decision records are not part of the binary, so only the text of the link remains.
            link.ReplaceBy(new ContainerInline());
            return;
        }
        link.Url = $"{manualPath}/{target}{match.Groups["fragment"].Value}";
    }

    [GeneratedRegex("^https?://", RegexOptions.IgnoreCase)]
    private static partial Regex WebUrl();

    // Page names are unique across the manual's folders, so a route has no folder.
    [GeneratedRegex(@"^(?:(?:\.\.?/)?(?:[\w-]+/)?(?<page>[\w-]+)\.md)?(?<fragment>#.*)?$")]
    private static partial Regex ManualLink();

    [GeneratedRegex(@"^<!--.*-->\r?$", RegexOptions.Multiline)]
    private static partial Regex CommentLine();
}
