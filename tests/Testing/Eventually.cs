using System.Diagnostics;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using Xunit.Sdk;

namespace Platform.Testing;

/// <summary>Waits for a state that another thread or process brings about.</summary>
public static class Eventually
{
    /// <summary>Long enough for a busy machine. Only a failing test waits this long.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    private const int MaxIntervalMs = 250;

    public static Task TrueAsync(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string what = "") =>
        TrueAsync(() => Task.FromResult(condition()), what);

    public static async Task TrueAsync(
        Func<Task<bool>> condition, [CallerArgumentExpression(nameof(condition))] string what = "") =>
        Assert.True(await PollAsync(Timeout, condition), $"Timed out after {Timeout} waiting for: {what}");

    /// <summary>Reads a value until it matches, and returns it.</summary>
    public static async Task<T> MatchAsync<T>(
        Func<Task<T>> read, Func<T, bool> matches, [CallerArgumentExpression(nameof(matches))] string what = "")
    {
        var value = default(T)!;
        if (!await PollAsync(Timeout, async () => matches(value = await read())))
            Assert.Fail($"Timed out after {Timeout} waiting for: {what}\nThe last value was: {value}");
        return value;
    }

    /// <summary>Repeats assertions until they hold, also while their server is not listening.</summary>
    public static Task AssertAsync(Func<Task> assertions) =>
        SucceedAsync(assertions, error => error is XunitException or HttpRequestException or SocketException);

    public static Task EqualAsync<T>(T expected, Func<Task<T>> actual) =>
        AssertAsync(async () => Assert.Equal(expected, await actual()));

    /// <summary>Repeats an action while it throws an expected error. Throws the last one on a timeout.</summary>
    public static async Task SucceedAsync(Func<Task> action, Func<Exception, bool> isExpected)
    {
        Exception? last = null;
        await PollAsync(Timeout, async () =>
        {
            last = await Record.ExceptionAsync(action);
            return last is null || !isExpected(last);
        });
        if (last is not null)
            ExceptionDispatchInfo.Throw(last);
    }

    /// <summary>Waits until a file has a number of lines, and returns them.</summary>
    public static async Task<string[]> LinesAsync(string file, int count)
    {
        string[] lines = [];
        await EqualAsync(count, async () => (lines = await ReadLinesAsync(file)).Length);
        return lines;
    }

    /// <summary>Returns false if the condition does not hold in time.</summary>
    public static async Task<bool> PollAsync(TimeSpan timeout, Func<Task<bool>> condition)
    {
        var clock = Stopwatch.StartNew();
        while (!await condition())
        {
            if (clock.Elapsed > timeout)
                return false;
            // The interval grows with the wait, so that a short wait ends promptly and a long one uses little CPU time.
            await Task.Delay((int)Math.Clamp(clock.ElapsedMilliseconds / 20, 1, MaxIntervalMs));
        }
        return true;
    }

    private static async Task<string[]> ReadLinesAsync(string file)
    {
        if (!File.Exists(file))
            return [];
        // Windows needs this share mode while the writer has the file open.
        using var reader = new StreamReader(File.Open(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        return (await reader.ReadToEndAsync()).ReplaceLineEndings("\n").Split('\n')[..^1];
    }
}
