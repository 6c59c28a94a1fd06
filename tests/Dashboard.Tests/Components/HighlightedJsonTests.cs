using AngleSharp.Dom;
using Bunit;
using Platform.Dashboard.Features.Messages;

namespace Platform.Dashboard.Tests.Components;

public sealed class HighlightedJsonTests : ComponentTest
{
    [Fact]
    public void Tokens_are_classified_and_markup_stays_text()
    {
        var json = Show("""{"<b>": "\"<img src=x> 1", "n": [-1.5e3, 7, null]}""", new() { [1] = "1970-01-08" });

        Assert.Equal(["json-name", "json-string", "json-name", "json-number", "json-number", "json-literal"], json.FindAll("*").Select(one => one.ClassName));
        Assert.Equal("7", json.Find("[data-time='1970-01-08']").TextContent);
    }

    [Theory]
    [InlineData("""{"a": "truncated \""")]
    [InlineData("{oops <script> \"x\": tru")]
    public void Malformed_JSON_keeps_every_character(string text) => Assert.Equal(text, TextOf(Show(text)));

    [Fact]
    public void A_large_value_is_complete_but_only_its_start_is_highlighted()
    {
        var text = $"[{string.Join(", ", Enumerable.Range(0, 2 * HighlightedJson.MaxTokens))}]";

        var json = Show(text);

        Assert.Equal(HighlightedJson.MaxTokens, json.FindAll("span").Count);
        Assert.Equal(text, TextOf(json));
    }

    private static string TextOf(IRenderedComponent<HighlightedJson> json) => string.Concat(json.Nodes.Select(node => node.Text()));

    private IRenderedComponent<HighlightedJson> Show(string text, Dictionary<int, string>? times = null) =>
        Render<HighlightedJson>(json => json.Add(shown => shown.Text, text).Add(shown => shown.Times, times));
}
