namespace Platform.Client.Consuming;

/// <summary>
/// Returns a pooled response when the last of its partitions has been read. A partition that is unassigned before
/// then leaves the response to the garbage collector.
/// </summary>
internal sealed class SharedFrame(IDisposable response) : IDisposable
{
    /// <summary>The creator is the first holder.</summary>
    private int _holders = 1;

    /// <summary>Adds a holder, which must dispose the result exactly once.</summary>
    public SharedFrame Share()
    {
        Invariant.Check(_holders > 0, "The response is already back in the pool.");
        _holders++;
        return this;
    }

    public void Dispose()
    {
        Invariant.Check(_holders > 0, "A holder has released the response twice.");
        if (--_holders == 0)
            response.Dispose();
    }
}
