namespace Platform.Operations.Admin;

/// <summary>
/// Finds the outcome of a RemoveRaftVoter request. A leader that removes itself can lose its leadership before it
/// responds. The request is then retried with the next leader, which no longer finds the voter.
/// </summary>
internal static class VoterRemoval
{
    /// <param name="remove">Sends the request.</param>
    /// <param name="wasVoter">True if the quorum had the voter before the first request.</param>
    /// <exception cref="KafkaException">The voter was not removed, or the outcome is still unknown.</exception>
    public static async Task RunAsync(Func<Task> remove, bool wasVoter)
    {
        try
        {
            await RemoveAsync(remove, wasVoter);
        }
        catch (KafkaException error) when (wasVoter && error.Code == ErrorCode.RequestTimedOut)
        {
            // DescribeQuorum also shows an uncommitted change, but a leader holds this request until it is committed.
            await RemoveAsync(remove, wasVoter);
        }
    }

    private static async Task RemoveAsync(Func<Task> remove, bool wasVoter)
    {
        try
        {
            await remove();
        }
        catch (KafkaException error) when (wasVoter && error.Code == ErrorCode.VoterNotFound)
        {
            return;
        }
    }
}
