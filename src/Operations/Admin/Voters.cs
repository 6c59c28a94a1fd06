using Platform.Cluster.Configuration;

namespace Platform.Operations.Admin;

/// <summary>Adds and removes the voters of the controller quorum (KIP-853).</summary>
internal static class Voters
{
    /// <summary>The endpoint is the controller's listener, as NAME://host:port.</summary>
    public static Task AddAsync(
        AdminClient admin, int id, string? directoryId, string? endpoint, CancellationToken cancellation)
    {
        var directory = DirectoryOf(directoryId);
        if (endpoint?.Split("://", 2) is not [{ Length: > 0 } name, var text]
            || !HostAndPort.TryParse(text, out var address) || address.Host.Length == 0)
            throw OperationException.Invalid("the endpoint must be NAME://host:port, such as CONTROLLER://localhost:9093");
        return admin.AddRaftVoterAsync(id, directory, [(name, address.Host, address.Port)], cancellation);
    }

    public static async Task RemoveAsync(AdminClient admin, int id, string? directoryId, CancellationToken cancellation)
    {
        var directory = DirectoryOf(directoryId);
        var before = await admin.DescribeQuorumAsync(cancellation);
        var wasVoter = before.Voters.Any(voter => voter.Id == id && voter.DirectoryId == directory);
        await RemoveAsync(() => admin.RemoveRaftVoterAsync(id, directory, cancellation), wasVoter);
    }

    /// <summary>
    /// Finds the outcome of a RemoveRaftVoter request. A leader that removes itself can lose its leadership before it
    /// responds. The request is then retried with the next leader, which no longer finds the voter.
    /// </summary>
    /// <param name="remove">Sends the request.</param>
    /// <param name="wasVoter">True if the quorum had the voter before the first request.</param>
    /// <exception cref="KafkaException">The voter was not removed, or the outcome is still unknown.</exception>
    public static async Task RemoveAsync(Func<Task> remove, bool wasVoter)
    {
        try
        {
            await SendRemovalAsync(remove, wasVoter);
        }
        catch (KafkaException error) when (wasVoter && error.Code == ErrorCode.RequestTimedOut)
        {
            // DescribeQuorum also shows an uncommitted change, but a leader holds this request until it is committed.
            await SendRemovalAsync(remove, wasVoter);
        }
    }

    private static Uuid DirectoryOf(string? text) => Uuid.TryParse(text, out var id) ? id
        : throw OperationException.Invalid("the directory id must have 22 characters; the quorum's description shows it");

    private static async Task SendRemovalAsync(Func<Task> remove, bool wasVoter)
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
