namespace Platform.Cluster.Coordination;

/// <summary>
/// The state of one partition of a coordinator's topic. Synchronous and without I/O: the runtime calls it under one
/// lock, appends what it returns, and gives back what was appended. Before <see cref="OnLoaded"/> only
/// <see cref="Apply"/> is called, once for every record of the partition's log.
/// </summary>
public interface ICoordinatorShard
{
    /// <summary>Takes over a record of the log. Records of unknown keys and late tombstones are ignored.</summary>
    void Apply(CoordinatorRecord record);

    /// <summary>Takes over a record that counts once its producer's transaction is committed.</summary>
    void ApplyTransactional(CoordinatorRecord record, ProducerIdAndEpoch producer) => Apply(record);

    /// <summary>A producer's transaction is over; its records count, or are as if they had never been.</summary>
    void ApplyEndTransaction(ProducerIdAndEpoch producer, bool isCommitted)
    {
    }

    /// <summary>The whole log was applied; from now on requests come.</summary>
    CoordinatorResult OnLoaded(long nowMs);

    /// <summary>Handles a request.</summary>
    /// <exception cref="NotSupportedException">The shard serves no such request.</exception>
    CoordinatorResult Handle(IRequest request, CoordinatorRequestContext context, long nowMs);

    /// <summary>A timer that an earlier result set has reached its deadline. It is no longer set.</summary>
    CoordinatorResult OnTimer(CoordinatorTimerKey key, long nowMs);

    /// <summary>Somebody has set the wall clock: what the shard keeps of times moves with it (see <see cref="Stamp"/>), so that
    /// nothing is over early or lasts for ever.</summary>
    /// <param name="byMs">By how much, backwards when it is negative.</param>
    /// <param name="nowMs">The time from now on, in ms since 1970.</param>
    void OnClockSet(long byMs, long nowMs);

    /// <summary>Topics were deleted, or may have been while nobody coordinated: state about those that are gone, or that others of
    /// the same name have replaced, is to go.</summary>
    /// <param name="locate">Finds a topic as it is now. At least as new as all state.</param>
    /// <param name="nowMs">The time, in ms since 1970.</param>
    CoordinatorResult OnTopicsDeleted(LocateTopic locate, long nowMs);
}
