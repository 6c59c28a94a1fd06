namespace Platform.Testing;

/// <summary>The pages in docs, by their file names, which are unique across the folders.</summary>
public static class Manual
{
    private static readonly Lock Sections = new();

    public static bool IsRewriting => Environment.GetEnvironmentVariable("REWRITE") == "1";

    /// <summary>The paths of the pages whose names match a pattern, without the decision records.</summary>
    public static string[] Find(string pattern) =>
    [
        .. Directory.GetFiles(Repository.PathOf("docs"), pattern, SearchOption.AllDirectories)
            .Where(path => Directory.GetParent(path)!.Name != "adr").Order(StringComparer.Ordinal),
    ];

    public static string PathOf(string page) => Assert.Single(Find(page));

    public static string Read(string page) => File.ReadAllText(PathOf(page));

    public static string[] Blocks(string page, string language) =>
        [.. Read(page).Split($"```{language}\n").Skip(1).Select(rest => rest.Split("```")[0])];

    /// <summary>Asserts that a generated page is current. With REWRITE=1, writes it instead.</summary>
    public static void AssertPage(string page, string expected)
    {
        expected = expected.Replace(Environment.NewLine, "\n");
        if (IsRewriting)
            File.WriteAllText(PathOf(page), expected);
        Assert.Equal(expected, Read(page));
    }

    /// <summary>As <see cref="AssertPage"/>, for the section whose heading is the first expected line.</summary>
    public static void AssertSection(string page, string expected)
    {
        lock (Sections)
        {
            var text = Read(page);
            var start = text.IndexOf(expected[..(expected.IndexOf('\n') + 1)], StringComparison.Ordinal);
            var next = text.IndexOf("\n## ", start, StringComparison.Ordinal);
            AssertPage(page, text[..start] + expected + (next < 0 ? "" : text[next..]));
        }
    }
}
