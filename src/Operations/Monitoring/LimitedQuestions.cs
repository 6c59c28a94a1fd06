namespace Platform.Operations.Monitoring;

/// <summary>
/// Questions that are one part of a round: each may be refused or find nobody without taking the rest of the round with it.
/// </summary>
internal sealed class LimitedQuestions(TimeProvider clock)
{
    /// <summary>Less than half of a round, since some questions follow from the answers to others.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(2);

    /// <summary>The answer; null when it is refused or does not come in time.</summary>
    public async Task<T?> TryAsync<T>(Func<CancellationToken, Task<T>> ask, CancellationToken cancellation)
        where T : class
    {
        using var limit = new CancellationTokenSource(Limit, clock);
        using var limited = CancellationTokenSource.CreateLinkedTokenSource(cancellation, limit.Token);
        try
        {
            return await ask(limited.Token);
        }
        catch (Exception error) when (error is KafkaException || (error is OperationCanceledException && !cancellation.IsCancellationRequested))
        {
            return null;
        }
    }
}
