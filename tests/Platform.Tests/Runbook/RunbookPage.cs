using System.Text.RegularExpressions;

namespace Platform.Tests.Runbook;

/// <summary>The sections of docs/operations/runbook.md and their commands.</summary>
internal static partial class RunbookPage
{
    public static string Text { get; } = Manual.Read("runbook.md");

    /// <summary>The code blocks below each second-level heading, without the indentation of their list items.</summary>
    public static IReadOnlyDictionary<string, string[]> Sections { get; } =
        Text.Split("\n## ").Skip(1).ToDictionary(section => section[..section.IndexOf('\n')], BlocksOf);

    public static string Prose => Block().Replace(Text, "");

    public static string[] BlocksOf(string text) =>
    [
        .. from block in Block().Matches(text)
           let indent = block.Groups["indent"].Length
           select string.Join('\n', block.Groups["commands"].Value.Split('\n').Select(line => line[Math.Min(indent, line.Length)..])),
    ];

    [GeneratedRegex(@"^(?<indent> *)```bash\n(?<commands>.*?)\n *```$", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Block();
}
