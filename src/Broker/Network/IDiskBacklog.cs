namespace Platform.Broker.Network;

/// <summary>Predicts whether a produce request will wait for a disk, before the request takes memory.</summary>
internal interface IDiskBacklog
{
    bool IsAnyDiskSlow { get; }

    /// <summary>Decides from the first bytes of a request. False if they do not name a partition.</summary>
    bool WouldWait(ReadOnlyMemory<byte> start);
}
