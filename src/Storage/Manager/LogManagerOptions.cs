using Platform.Storage.Directories;
using Platform.Storage.Recovery;

namespace Platform.Storage.Manager;

/// <summary>Settings of a <see cref="LogManager"/>.</summary>
public sealed record LogManagerOptions
{
    /// <summary><c>log.dirs</c>.</summary>
    public required IReadOnlyList<string> LogDirectories { get; init; }
    /// <summary>Id that <c>meta.properties</c> must name; null accepts any.</summary>
    public string? ClusterId { get; init; }
    /// <summary>Node id that <c>meta.properties</c> must name.</summary>
    public required int NodeId { get; init; }
    /// <summary>Settings of logs that are opened before those of their topic are known. Nothing may be removed by them: the
    /// metadata may be away for long, and the topic may keep its records for ever.</summary>
    public LogConfig DefaultConfig { get; init; } = LogConfig.Default with { CleanupPolicy = CleanupPolicies.None };
    /// <summary><c>num.recovery.threads.per.data.dir</c>: logs opened at the same time; 1 opens them one by one on the
    /// caller's thread.</summary>
    public int RecoveryThreads { get; init; } = 2;
    /// <summary>Each log directory is loaded by its own threads, at the same time as the others.</summary>
    public bool LoadsDirectoriesInParallel { get; init; }
    /// <summary><c>producer.id.expiration.ms</c>, which changes while logs are open.</summary>
    public Func<long> ProducerIdExpirationMs { get; init; } = static () => 24L * 60 * 60 * 1000;
    /// <summary><c>platform.log.dir.reserve.bytes</c>: bytes of each directory's disk that clients' records leave free.
    /// </summary>
    public long ReserveBytes { get; init; }
    /// <summary><c>platform.log.dir.when.full</c>: a full disk takes its directory offline.</summary>
    public bool FailsWhenFull { get; init; }
    /// <summary><c>platform.log.writeback.bytes</c>: bytes of a segment that its disk is asked to write out at once; 0 leaves all to
    /// the kernel. Else somebody must call <see cref="WriteBehind.WriteOut"/>.</summary>
    public int WritebackBytes { get; init; }
    /// <summary>The clock that times disk calls; null to not time them. The host must then call
    /// <see cref="FileSystem.DiskActivity.Sample"/>.</summary>
    public TimeProvider? Time { get; init; }
    /// <summary>Each directory caches the latest appends of its leaders in this many rings; 0 for no cache.</summary>
    public int AppendCacheRings { get; init; }
    /// <summary>The size of each ring, which is allocated at its first use.</summary>
    public int AppendCacheRingBytes { get; init; } = 1024 * 1024;
    /// <summary>May a new partition be placed in a directory? Null: every partition in all of them.</summary>
    public Func<TopicPartition, string, bool>? MayHold { get; init; }
    /// <summary>False when a directory is missing that the node had before: what lay there is not known.</summary>
    public Func<IReadOnlyList<LogDirectory>, bool> AreAllThere { get; init; } = static _ => true;
    /// <summary>May the log of a partition begin in remote storage (KIP-405)? Null: none does.</summary>
    public Func<TopicPartition, bool>? MayBeTiered { get; init; }
    /// <summary>Is told how far <see cref="LogManager.LoadLogs"/> has come.</summary>
    public LoadProgress Progress { get; init; } = new();
    /// <summary>Makes ids for the names of directories that await deletion.</summary>
    public Func<Uuid> NewId { get; init; } = Uuid.Random;
}

/// <summary>What <see cref="LogManager.LoadLogs"/> found.</summary>
/// <param name="Logs">Logs opened.</param>
/// <param name="UncleanDirectories">Log directories that were not closed in order.</param>
/// <param name="Recovery">What had to be repaired, summed.</param>
public readonly record struct LoadReport(int Logs, int UncleanDirectories, LogRecoveryReport Recovery);
