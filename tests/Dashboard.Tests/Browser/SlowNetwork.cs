using System.Globalization;
using Microsoft.Playwright;

namespace Platform.Dashboard.Tests.Browser;

/// <summary>
/// A console that is far away: what it sends reaches the browser late, and in order. On loopback an answer nearly always beats the next key,
/// so an answer that undoes a key shows only on a busy machine.
/// </summary>
internal static class SlowNetwork
{
    public const int AcrossAnOceanMs = 200;

    /// <summary>The delay for every page of a test run, from BROWSER_DELAY_MS.</summary>
    public static int? DelayMsOfRun { get; } =
        Environment.GetEnvironmentVariable("BROWSER_DELAY_MS") is { Length: > 0 } text ? int.Parse(text, CultureInfo.InvariantCulture) : null;

    /// <summary>Holds for pages that are opened from now on.</summary>
    public static Task DelayAnswersAsync(this IPage page, int delayMs) => page.AddInitScriptAsync($$"""
        window.WebSocket = class extends WebSocket {
          set onmessage(receive) {
            super.onmessage = receive && (event => setTimeout(receive, {{delayMs}}, event));
          }
        };
        """);
}
