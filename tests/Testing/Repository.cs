namespace Platform.Testing;

/// <summary>The source tree that the tests were built from.</summary>
public static class Repository
{
    /// <summary>The folder with Platform.sln.</summary>
    public static string Root { get; } = Find();

    /// <summary>The full path of a file, such as <c>deploy/alerts.yml</c>.</summary>
    public static string PathOf(params string[] parts) => Path.GetFullPath(Path.Combine(parts), Root);

    private static string Find()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(folder.FullName, "Platform.sln")))
            folder = folder.Parent ?? throw new DirectoryNotFoundException("no folder above the tests holds Platform.sln");
        return folder.FullName;
    }
}
