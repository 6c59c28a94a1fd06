using MudBlazor;
using Platform.Dashboard.Actions;

namespace Platform.Dashboard.Features.Schemas;

/// <summary>What is asked before something of a registry changes.</summary>
internal static class SchemaDialogs
{
    /// <summary>Has a compatibility level chosen. Returns true when it is another one now.</summary>
    /// <param name="dialogs">Shows the question.</param>
    /// <param name="snackbar">Says how it ended.</param>
    /// <param name="subject">The subject; null for all.</param>
    /// <param name="level">The level that is set now; null when the subject has none of its own.</param>
    /// <param name="common">The level of all subjects.</param>
    public static async Task<bool> ChangeLevelAsync(this IDialogService dialogs, ISnackbar snackbar, string? subject, string? level, string common)
    {
        var dialog = await dialogs.ShowAsync<LevelDialog>(null, new DialogParameters<LevelDialog>
        {
            { shown => shown.Subject, subject }, { shown => shown.Level, subject is null ? common : level }, { shown => shown.CommonLevel, common },
        });
        return await dialog.Result is { Canceled: false, Data: string next }
            && snackbar.Tell(null, $"The {(subject is null ? "global compatibility level" : $"compatibility level of {subject}")} is now {next}.");
    }
}
