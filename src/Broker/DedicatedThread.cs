namespace Platform.Broker;

/// <summary>Starts the threads of pools that grow on demand.</summary>
internal static class DedicatedThread
{
    /// <summary>Starts a <see cref="WorkLoop"/>. Returns null if the system allows no more threads.</summary>
    public static WorkLoop? TryStart(string name, Func<int?> turn)
    {
        var loop = Background.Loop(TimeProvider.System, name, turn);
        try
        {
            // The thread outlives the request that needed it, and must not keep its context.
            using (ExecutionContext.SuppressFlow())
                loop.Start();
            return loop;
        }
        catch (OutOfMemoryException)
        {
            return null;
        }
    }
}
