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
    public static string Render(string markdown, string manualPath, string page)
    {
        var document = Markdown.Parse(CommentLine().Replace(markdown, ""), Pipeline);
        foreach (var link in document.Descendants<LinkInline>().ToList())
            Rewrite(link, manualPath, page);

        // Wide code blocks and tables scroll, so the keyboard must be able to reach them.
        return document.ToHtml(Pipeline)
            .Replace("<pre>", """<pre tabindex="0">""", StringComparison.Ordinal)
            .Replace("<table>", """<table tabindex="0">""", StringComparison.Ordinal);
    }

    private static void Rewrite(LinkInline link, string manualPath, string page)
    {
        if (link.IsImage)
        {
            link.Remove();
            return;
        }
        if (link.Url is null || link.Url.StartsWith("http", StringComparison.Ordinal))
            return;
        if (ManualLink().Match(link.Url) is not { Success: true } match)
        {
            // Source files are not part of the binary, so only the text of the link remains.
            link.ReplaceBy(new ContainerInline());
            return;
        }
        var target = match.Groups["page"].Success ? match.Groups["page"].Value : page;
        link.Url = $"{manualPath}/{target}{match.Groups["fragment"].Value}";
    }

    [GeneratedRegex(@"^(?:(?<page>[\w-]+)\.md)?(?<fragment>#.*)?$")]
    private static partial Regex ManualLink();

    [GeneratedRegex(@"^<!--.*-->\r?$", RegexOptions.Multiline)]
    private static partial Regex CommentLine();
}
