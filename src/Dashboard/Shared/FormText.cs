using System.Text.Json;
using Microsoft.AspNetCore.Components;
using Microsoft.JSInterop;

namespace Platform.Dashboard.Shared;

/// <summary>
/// Reads the fields of a form out of the browser when it is sent, in pieces that the connection takes, so that what is written is
/// what people see. Fields must not be bound besides.
/// </summary>
internal static class FormText
{
    /// <summary>Bytes of all fields; more than any message that brokers take without being told.</summary>
    private const long MaxBytes = 16 * 1024 * 1024;

    /// <summary>The fields by their names, or why they did not arrive.</summary>
    public static async Task<(IReadOnlyDictionary<string, string> Fields, string? Error)> ReadAsync(IJSRuntime browser, ElementReference form)
    {
        try
        {
            await using var script = await browser.InvokeAsync<IJSObjectReference>("import", EmbeddedAssets.Url("js/form-text.js"));
            await using var text = await script.InvokeAsync<IJSStreamReference>("read", form);
            if (text.Length > MaxBytes)
                return (Nothing, $"The input ({Fmt.Bytes(text.Length)}) is too large for this form. Use platform produce for large records.");
            await using var json = await text.OpenReadStreamAsync(MaxBytes);
            return (await JsonSerializer.DeserializeAsync<Dictionary<string, string>>(json) ?? Nothing, null);
        }
        catch (JsonException)
        {
            return (Nothing, "The text contains an incomplete Unicode character, such as half of an emoji. Remove it and try again.");
        }
        catch (Exception lost) when (lost is JSException or JSDisconnectedException or OperationCanceledException or TimeoutException
            or IOException or InvalidOperationException)
        {
            return (Nothing, "The connection was lost before the form was submitted, so nothing was written. Try again.");
        }
    }

    private static Dictionary<string, string> Nothing => [];
}
