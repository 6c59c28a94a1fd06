namespace Platform.Testing;

/// <summary>The build output of other projects, in the configuration of these tests.</summary>
public static class Artifacts
{
    /// <summary>The product's <c>platform.dll</c>. TEST_PUBLISHED names a published build, which is compiled ahead of time.</summary>
    public static string Binary { get; } = Path.Combine(Environment.GetEnvironmentVariable("TEST_PUBLISHED") ?? DirectoryOf("Platform"), "platform.dll");

    /// <summary>The output directory of a project.</summary>
    public static string DirectoryOf(string project) => Repository.PathOf("artifacts", "bin", project, Configuration);

    /// <summary>"debug" or "release".</summary>
    public static string Configuration => new DirectoryInfo(AppContext.BaseDirectory).Name;
}
