using Microsoft.JSInterop;
using Microsoft.JSInterop.Infrastructure;

namespace Platform.Dashboard.Shared;

/// <summary>JavaScript calls that tolerate a disconnected browser. An unhandled error would end its circuit.</summary>
internal static class BrowserCalls
{
    /// <summary>Returns null if the browser has not responded.</summary>
    public static async Task<T?> TryInvokeAsync<T>(this IJSRuntime browser, string function, params object?[] arguments)
        where T : class
    {
        try
        {
            return await browser.InvokeAsync<T>(function, arguments);
        }
        catch (Exception error) when (error is JSDisconnectedException or OperationCanceledException)
        {
            return null;
        }
    }

    public static Task TryInvokeVoidAsync(this IJSRuntime browser, string function, params object?[] arguments) =>
        browser.TryInvokeAsync<IJSVoidResult>(function, arguments);
}
