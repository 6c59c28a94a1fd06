using System.Runtime.ExceptionServices;

namespace Platform.Storage.Manager;

/// <summary>Runs the blocking work of a startup in parallel. .NET's pool adds threads too slowly for that.</summary>
internal static class LoadingThreads
{
    /// <summary>The caller is one of the threads. The first exception ends the loop and is rethrown.</summary>
    internal static void ForEach(int count, int maxThreads, Action<int> action)
    {
        var last = -1;
        Exception? failure = null;
        var threads = new List<Thread>();
        while (threads.Count + 1 < Math.Min(count, maxThreads) && TryStart(Run) is { } thread)
            threads.Add(thread);
        Run();
        threads.ForEach(static thread => thread.Join());
        if (failure is not null)
            ExceptionDispatchInfo.Throw(failure);

        void Run()
        {
            try
            {
                while (Volatile.Read(ref failure) is null && Interlocked.Increment(ref last) is var i && i < count)
                    action(i);
            }
            catch (Exception error)
            {
                Interlocked.CompareExchange(ref failure, error, null);
            }
        }
    }

    // Null if the system allows no more threads.
    private static Thread? TryStart(ThreadStart run)
    {
        try
        {
            var thread = new Thread(run) { Name = "log loading", IsBackground = true };
            thread.Start();
            return thread;
        }
        catch (Exception error) when (error is OutOfMemoryException or ThreadStartException)
        {
            return null;
        }
    }
}
