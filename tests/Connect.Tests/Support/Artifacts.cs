namespace Platform.Connect.Tests.Support;

/// <summary>The build output of other projects, in the configuration of these tests.</summary>
internal static class Artifacts
{
    public static string Binary => Path.Combine(DirectoryOf("Platform"), "platform.dll");

    public static string DirectoryOf(string project)
    {
        var own = new DirectoryInfo(AppContext.BaseDirectory.TrimEnd('/'));
        return Path.Combine(own.Parent!.Parent!.FullName, project, own.Name);
    }
}
