using Platform.Cluster.Metadata;

namespace Platform.Cluster.Controller;

/// <summary>
/// When each broker was last heard of. Lives in the memory of the active controller only, confined to its loop: a new
/// controller gives every broker a whole session before it fences it.
/// </summary>
public sealed class BrokerHeartbeatTracker(int sessionTimeoutMs)
{
    private readonly SortedDictionary<int, Contact> _contacts = [];
    private MetadataDeadline _deadline = new();

    private sealed class Contact
    {
        public long AtMs;
        public long MetadataOffset = -1;
        public long ShutdownOffset = -1;

        // A broker that this controller only knows from the log has not proved that it lives.
        public bool Heard;

        // Its heartbeat is answered once this is applied: until then it can send no other.
        public long AnswerOffset = -1;

        public IReadOnlyList<Uuid> DegradedLogDirs = [];
        public long HandoverOffset = -1;
        public bool LagsInMetadata;

        // Initially true, because the broker may have been impaired under the previous controller.
        public bool MayHaveRecovered = true;
    }

    /// <summary>Starts afresh, when this node becomes the active controller.</summary>
    public void Activate(ClusterImage cluster, long nowMs)
    {
        _contacts.Clear();
        _deadline = new MetadataDeadline();
        foreach (var id in cluster.Brokers.Keys)
            _contacts[id] = new Contact { AtMs = nowMs };
    }

    /// <summary>Notes that a broker is there.</summary>
    /// <param name="brokerId">The broker.</param>
    /// <param name="metadataOffset">How far it has read the metadata log.</param>
    /// <param name="nowMs">The time.</param>
    public void Touch(int brokerId, long metadataOffset, long nowMs)
    {
        var contact = Of(brokerId);
        (contact.AtMs, contact.MetadataOffset, contact.Heard) = (nowMs, metadataOffset, true);
        var lags = _deadline.IsMissed(metadataOffset, nowMs);
        contact.MayHaveRecovered |= contact.LagsInMetadata && !lags;
        contact.LagsInMetadata = lags;
    }

    /// <summary>Notes that the broker's heartbeat is answered once an offset is applied, which may take longer than a session.</summary>
    public void Await(int brokerId, long offset) => Of(brokerId).AnswerOffset = offset;

    /// <summary>Metadata were applied on this node: those who waited for that have a session from now on.</summary>
    public void OnApplied(long offset, long nowMs)
    {
        _deadline.OnCommitted(offset, nowMs);
        foreach (var contact in _contacts.Values)
            if (contact.AnswerOffset >= 0 && contact.AnswerOffset <= offset)
                (contact.AnswerOffset, contact.AtMs) = (-1, nowMs);
    }

    /// <summary>The controller itself stood still for a time, in ms: it cannot know who else did.</summary>
    public void Excuse(long ms)
    {
        foreach (var contact in _contacts.Values)
            contact.AtMs += ms;
    }

    /// <summary>Notes from which offset on others know that the broker wants to go.</summary>
    public void BeginShutdown(int brokerId, long offset)
    {
        var contact = Of(brokerId);
        if (contact.ShutdownOffset < 0)
            contact.ShutdownOffset = offset;
    }

    /// <summary>Forgets a broker, or its earlier life when it registers anew.</summary>
    public void Remove(int brokerId) => _contacts.Remove(brokerId);

    /// <summary>True when the broker was heard within its session. One known only from the log was not: so a broker
    /// that
    /// was killed together with the controller can register again at once.</summary>
    public bool HasSession(int brokerId, long nowMs) =>
        _contacts.TryGetValue(brokerId, out var contact) && contact.Heard && nowMs - contact.AtMs < sessionTimeoutMs;

    /// <summary>Brokers that are not fenced and whose session is over.</summary>
    public IEnumerable<int> Expired(ClusterImage cluster, long nowMs) =>
        from broker in cluster.UnfencedBrokers
        where !_contacts.TryGetValue(broker.Id, out var contact)
            || (contact.AnswerOffset < 0 && nowMs - contact.AtMs >= sessionTimeoutMs)
        select broker.Id;

    /// <summary>True when every active broker has read past the offset at which the shutdown of
    /// this one began.</summary>
    public bool OthersKnowOfShutdown(int brokerId, ClusterImage cluster) =>
        cluster.Brokers.Values.Where(broker => broker.IsActive && broker.Id != brokerId)
            .All(broker => Of(broker.Id).MetadataOffset >= Of(brokerId).ShutdownOffset);

    internal void SetDegradedLogDirs(int brokerId, IReadOnlyList<Uuid> directories)
    {
        var contact = Of(brokerId);
        contact.MayHaveRecovered |= !contact.DegradedLogDirs.All(directories.Contains);
        contact.DegradedLogDirs = directories;
    }

    /// <summary>True if the broker's last heartbeat missed the <see cref="MetadataDeadline"/>.</summary>
    internal bool LagsInMetadata(int brokerId) => _contacts.GetValueOrDefault(brokerId) is { LagsInMetadata: true };

    /// <summary>True from the end of an impairment until <see cref="OnRecoveryHandled"/>.</summary>
    internal bool MayHaveRecovered(int brokerId) => Of(brokerId).MayHaveRecovered;

    internal void OnRecoveryHandled(int brokerId) => Of(brokerId).MayHaveRecovered = false;

    /// <summary>The log directories that the broker's last heartbeat reported as unresponsive, stalled, recovering or full.</summary>
    internal IReadOnlyList<Uuid> DegradedLogDirsOf(int brokerId) => _contacts.GetValueOrDefault(brokerId)?.DegradedLogDirs ?? [];

    /// <summary>Notes the offset at which leaderships leave a stalled log directory of the broker.</summary>
    internal void OnHandover(int brokerId, long offset) => Of(brokerId).HandoverOffset = offset;

    internal long HandoverOffsetOf(int brokerId) => Of(brokerId).HandoverOffset;

    private Contact Of(int brokerId)
    {
        if (!_contacts.TryGetValue(brokerId, out var contact))
            _contacts[brokerId] = contact = new Contact();
        return contact;
    }
}
