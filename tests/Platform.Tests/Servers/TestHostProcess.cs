using Platform.Testing.Host;

namespace Platform.Tests.Servers;

/// <summary>The entry point of this assembly: an application with its own environment, which starts a test host and never disposes it.</summary>
internal static class TestHostProcess
{
    /// <param name="arguments">The directory with the application's appsettings.json.</param>
    public static async Task Main(string[] arguments)
    {
        AppContext.SetData("APP_CONTEXT_BASE_DIRECTORY", arguments[0]);
        var host = await PlatformTestHost.StartAsync();
        using var http = new HttpClient();
        Console.WriteLine(await http.GetStringAsync(new Uri(host.SchemaRegistryUrl, "/subjects")));
        Console.WriteLine(Directory.GetDirectories(Path.GetTempPath(), "platform-test-host-*").Length);
    }
}
