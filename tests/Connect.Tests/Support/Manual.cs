namespace Platform.Connect.Tests.Support;

/// <summary>The pages in docs.</summary>
internal static class Manual
{
    public static string[] Blocks(string page, string language) =>
        [.. File.ReadAllText(Path.Combine(Repository.Root, "docs", page)).Split($"```{language}\n").Skip(1).Select(rest => rest.Split("```")[0])];
}
