using System.Collections.Concurrent;
using System.Net;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Streams.Operators;
using Platform.Streams.Storage;
using Platform.Streams.Topologies;

namespace Platform.Streams.Runtime;

/// <summary>What the workers of one running application share.</summary>
internal sealed class AppRuntime : IAsyncDisposable
{
    /// <summary>State needs some cache even if updates are not coalesced, because a full cache causes a commit.</summary>
    public const long MinCacheBytes = 4 << 20;

    public AppRuntime(TopologyPlan plan, StreamsOptions options, ProcessingCounters counters)
    {
        Plan = plan;
        Options = options;
        Counters = counters;
        Directory = options.SharedState ?? StateDirectory.Open(Path.Combine(options.StateDirectory, plan.ApplicationId));
        Admin = new AdminClient(options.Client with { ClientId = $"{plan.ApplicationId}-admin" });
        Logger = (options.Client.LoggerFactory ?? NullLoggerFactory.Instance).CreateLogger("Platform.Streams");
        Records = new RecordLookup(Admin.Cluster);
        Globals = new GlobalTables(this);
        WrittenTopics = new WrittenTopics(this);
        var own = new FlowApp(plan, options.HasSingleTask, options.CommitIntervalMs);
        Flow = new Dataflow(own, options.Upstream, waitsForTables: options.MaxTaskIdle >= TimeSpan.Zero)
        {
            WritesLookupTable = options.WritesLookupTable,
        };
        Commits = new CommitReader(this);
        MixedTopics = new MixedTopics(this);
    }

    public TopologyPlan Plan { get; }

    public StreamsOptions Options { get; }

    public ProcessingCounters Counters { get; }

    public StateDirectory Directory { get; }

    public AdminClient Admin { get; }

    public ILogger Logger { get; }

    public RecordLookup Records { get; }

    public GlobalTables Globals { get; }

    public WrittenTopics WrittenTopics { get; }

    public Dataflow Flow { get; }

    public CommitReader Commits { get; }

    public MixedTopics MixedTopics { get; }

    public TimeProvider Time => Options.Client.TimeProvider;

    /// <summary>The current limit for each buffer of a worker, besides the configured ones.</summary>
    public long BufferBytes => Options.SharedMemory?.BufferBytes ?? long.MaxValue;

    /// <summary>The active tasks of all workers, for interactive queries and metrics.</summary>
    public ConcurrentDictionary<TaskId, StreamTask> ActiveTasks { get; } = new();

    public TopicLayout? Layout { get; private set; }

    /// <summary>Null if the application may not use the topic. The group's offsets are then the only copy.</summary>
    public PositionTopic? PositionTopic { get; private set; }

    /// <summary>Uncommitted or deleted state is never applied or skipped, whatever the application sets.</summary>
    public ConsumerOptions RestoreConsumerOptions =>
        InputFetcher.ForMerging(Options.ConsumerOptionsFor($"{Plan.ApplicationId}-consumer")) with
        {
            IsolationLevel = IsolationLevel.ReadCommitted,
            AutoOffsetReset = AutoOffsetReset.None,
        };

    /// <summary>The instance that processes each input partition, as the last heartbeat reported it.</summary>
    public IReadOnlyDictionary<TopicPartition, DnsEndPoint> Owners { get; set; } = new Dictionary<TopicPartition, DnsEndPoint>();

    public static long MaxTimestampOf(StreamsOptions options) =>
        options.Client.TimeProvider.GetUtcNow().ToUnixTimeMilliseconds() + (long)options.MaxTimestampAhead.TotalMilliseconds;

    public async Task<TopicLayout> PrepareTopicsAsync(CancellationToken cancellation)
    {
        var layout = Layout = await InternalTopicSetup.PrepareAsync(Admin, Plan, Options, cancellation);
        PositionTopic ??= await PositionTopic.OpenAsync(Admin, Plan.ApplicationId, Options, cancellation);
        if (PositionTopic is null)
        {
            Warn($"The topic {PositionTopic.NameOf(Plan.ApplicationId)} cannot be created, so the input position "
                + "expires with the group's offsets. Grant CREATE, READ and WRITE on it.");
        }
        await RefreshTopicsAsync(cancellation);
        return layout;
    }

    public async Task RefreshTopicsAsync(CancellationToken cancellation)
    {
        await WrittenTopics.RefreshAsync(cancellation);
        await MixedTopics.RefreshAsync(cancellation);
    }

    public void Warn(string message)
    {
        Logger.PositionWarning(Plan.ApplicationId, message);
        Options.OnWarning?.Invoke(message);
    }

    public TaskEnvironment CreateEnvironment() => new()
    {
        OpenGlobalStore = Globals.Open,
        Counters = Counters,
        CoalescesUpdates = Options.CacheBytes > 0,
        Flow = Flow,
        OnSkipped = OnSkipped,
        OnRejected = Options.OnRejectedResult,
        Limits = WrittenTopics.Limits,
        Advice = Options.Advice,
    };

    public async ValueTask DisposeAsync()
    {
        await Admin.DisposeAsync();
        if (Options.SharedState is null)
            Directory.Dispose();
    }

    private void OnSkipped(SkippedRecord record)
    {
        // A topic in the wrong format would otherwise flood the log.
        if (Options.SharedState is null && long.IsPow2(Counters.Skipped))
            Logger.RecordSkipped(record.Offset, record.TopicPartition, Counters.Skipped, record.Reason);
        Options.OnSkippedRecord?.Invoke(record);
    }
}
