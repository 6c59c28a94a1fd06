namespace Platform.Testing;

/// <summary>The source tree that the tests were built from.</summary>
public static class Repository
{
    private static readonly Lock Sections = new();

    /// <summary>The folder with Platform.sln.</summary>
    public static string Root { get; } = Find();

    /// <summary>Compares a page of docs/ with what it is made from, or writes it anew with REWRITE=1.</summary>
    public static async Task<string> CommittedPageAsync(string name, string current)
    {
        var path = Path.Combine(Root, "docs", name);
        if (Environment.GetEnvironmentVariable("REWRITE") == "1")
            await File.WriteAllTextAsync(path, current);
        return await File.ReadAllTextAsync(path);
    }

    /// <summary>The same for a section of a page, from its heading to the next. Other tests make the other sections.</summary>
    public static string CommittedSection(string name, string current)
    {
        var (path, heading) = (Path.Combine(Root, "docs", name), current[..(current.IndexOf('\n') + 1)]);
        lock (Sections)
        {
            var page = File.ReadAllText(path);
            var start = page.IndexOf(heading, StringComparison.Ordinal);
            var end = page.IndexOf("\n## ", start, StringComparison.Ordinal) is >= 0 and var next ? next : page.Length;
            if (Environment.GetEnvironmentVariable("REWRITE") != "1")
                return page[start..end];
            File.WriteAllText(path, page[..start] + current + page[end..]);
            return current;
        }
    }

    private static string Find()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(folder.FullName, "Platform.sln")))
            folder = folder.Parent ?? throw new DirectoryNotFoundException("no folder above the tests holds Platform.sln");
        return folder.FullName;
    }
}
