namespace Platform.Cluster.Diagnosis;

/// <summary>The resources that a broker's requests can wait for, as <see cref="Metric"/> names them, with their explanations.</summary>
public static class Waits
{
    /// <summary>The gauge of the lasting waits, with the labels <c>resource</c> and <c>name</c>.</summary>
    public const string Metric = "platform_wait_seconds";

    /// <summary>A log directory is stalled, or is recovering from a stall.</summary>
    public const string StalledDisk = "stalled_disk";

    /// <summary>A log directory has no space for the records of producers.</summary>
    public const string FullDisk = "full_disk";

    /// <summary>The reads or writes of a log directory take milliseconds.</summary>
    public const string SlowDisk = "slow_disk";

    /// <summary>A pool of request memory is used up.</summary>
    public const string RequestMemory = "request_memory";

    /// <summary>All threads of a pool are blocked.</summary>
    public const string Threads = "threads";

    /// <summary>True if the broker gives up leaderships during such a wait.</summary>
    public static bool CausesHandover(string? resource) => resource is StalledDisk or FullDisk;

    /// <summary>The start of a sentence that ends with the duration.</summary>
    public static string Describe(string resource, string name) => resource switch
    {
        StalledDisk => $"the log directory {name} has been stalled or recovering",
        FullDisk => $"the log directory {name} has been full",
        SlowDisk => $"the log directory {name} has been slow",
        RequestMemory => $"requests have waited for request memory (pool {name})",
        Threads => $"work has waited for a thread (pool {name})",
        _ => $"requests have waited for {resource} {name}",
    };

    /// <summary>The operator's next step.</summary>
    public static string Remedy(string resource) => resource switch
    {
        StalledDisk => "Check the disk and the kernel log. The broker takes its leaderships back by itself after the disk has recovered.",
        FullDisk => "Lower retention.ms or retention.bytes of the largest topics, or add disk capacity or quota. "
            + "The broker resumes by itself when space is free.",
        SlowDisk => "Check the disk's latency and throughput limit, and look for consumers that read old records. "
            + "If the disk can serve more calls in parallel, raise num.io.threads.",
        RequestMemory => "Look for a slow disk or slow clients, or raise queued.max.request.bytes and the node's memory limit.",
        _ => "Look for a slow disk on this broker, and check its CPU usage.",
    };
}
