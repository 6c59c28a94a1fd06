using System.Diagnostics;
using System.Net.Sockets;
using Xunit.Sdk;

namespace Platform.Connect.Tests.Support;

/// <summary>Repeats assertions until they hold.</summary>
internal static class Eventually
{
    // On a busy machine, a JVM can need minutes to start.
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    public static async Task AssertAsync(Func<Task> assertions)
    {
        for (var clock = Stopwatch.StartNew(); ; await Task.Delay(Interval))
        {
            try
            {
                await assertions();
                return;
            }
            catch (Exception error) when (error is XunitException or HttpRequestException or SocketException && clock.Elapsed < Timeout)
            {
                // The last failure is the one that the test reports.
            }
        }
    }

    public static Task EqualAsync<T>(T expected, Func<Task<T>> actual) => AssertAsync(async () => Assert.Equal(expected, await actual()));

    /// <summary>Waits until a file has a number of lines, and returns them.</summary>
    public static async Task<string[]> LinesAsync(string file, int count)
    {
        string[] lines = [];
        await EqualAsync(count, async () => (lines = File.Exists(file) ? await File.ReadAllLinesAsync(file) : []).Length);
        return lines;
    }
}
