using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Rendering;

namespace Platform.Dashboard.Features.Messages;

/// <summary>Highlights JSON, which may be truncated or malformed. Every token is rendered as a text node, never as markup.</summary>
public sealed partial class HighlightedJson : ComponentBase
{
    /// <summary>Each token is an element in the browser and in the server's render tree, so the rest of a large value stays plain.</summary>
    internal const int MaxTokens = 2_000;

    [Parameter, EditorRequired]
    public string Text { get; set; } = "";

    /// <summary>Times to show next to numbers, keyed by the position of the number among all numbers.</summary>
    [Parameter]
    public IReadOnlyDictionary<int, string>? Times { get; set; }

    protected override void BuildRenderTree(RenderTreeBuilder builder)
    {
        var text = VisibleText.Of(Text);
        var end = 0;
        var numbers = 0;
        foreach (var token in Token().Matches(text).Take(MaxTokens))
        {
            var kind = token.Groups.Values.Last(group => group.Success).Name;
            builder.AddContent(0, text[end..token.Index]);
            builder.OpenElement(1, "span");
            builder.AddAttribute(2, "class", $"json-{kind}");
            if (kind == "number")
                builder.AddAttribute(3, "data-time", Times?.GetValueOrDefault(numbers++));
            builder.AddContent(4, token.Value);
            builder.CloseElement();
            end = token.Index + token.Length;
        }
        builder.AddContent(5, text[end..]);
    }

    // The closing quote is optional, so that an unterminated string is scanned only once.
    [GeneratedRegex("""(?<string>"(?>[^"\\]+|\\.)*"?)(?<name>(?=:))?|(?<number>-?[0-9][0-9.eE+-]*)|(?<literal>true|false|null)""")]
    private static partial Regex Token();
}
