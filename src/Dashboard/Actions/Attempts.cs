using Platform.Operations.Admin;

namespace Platform.Dashboard.Actions;

/// <summary>Asks somebody for a person who waits. A failure is a sentence for the page, not an exception.</summary>
/// <typeparam name="TFailure">What is thrown when the other side refuses or cannot be reached.</typeparam>
/// <param name="who">The other side, such as "the cluster".</param>
/// <param name="patience">How long a person waits.</param>
/// <param name="time">The clock.</param>
internal sealed class Attempts<TFailure>(string who, TimeSpan patience, TimeProvider time)
    where TFailure : Exception
{
    /// <summary>Changes something. Returns what went wrong, or null.</summary>
    /// <param name="what">What is done, for the sentence "Could not ...".</param>
    /// <param name="action">Does it.</param>
    public Task<string?> ChangeAsync(string what, Func<CancellationToken, Task> action) =>
        TryAsync(what, action, " The change may still have been applied.");

    /// <summary>Asks something. Returns the answer, or what went wrong.</summary>
    public async Task<(T? Answer, string? Error)> AskAsync<T>(string what, Func<CancellationToken, Task<T>> question)
    {
        T? answer = default;
        var error = await TryAsync(what, async cancellation => answer = await question(cancellation), "");
        return (answer, error);
    }

    private async Task<string?> TryAsync(string what, Func<CancellationToken, Task> action, string afterSilence)
    {
        using var limit = new CancellationTokenSource(patience, time);
        try
        {
            await action(limit.Token);
            return null;
        }
        catch (Exception failure) when (failure is TFailure or OperationException)
        {
            return $"Could not {what}: {failure.Message.TrimEnd('.')}.";
        }
        catch (OperationCanceledException)
        {
            return $"Could not {what}: {who} did not respond within {Words.Count((int)Math.Ceiling(patience.TotalSeconds), "second")}.{afterSilence}";
        }
    }
}
