using Platform.Client.Admin;
using Platform.Client.Binding;
using Platform.Client.Configuration;
using Platform.Client.Consuming;
using Platform.Protocol.Records;
using Platform.Serialization.Registry;
using Platform.Sql.Catalog;
using Platform.Streams;
using Platform.Streams.Runtime;
using Platform.Streams.Storage;

namespace Platform.Sql.Engine;

/// <summary>What all queries of a server share.</summary>
internal sealed record EngineServices(
    SqlEngineOptions Options, AdminClient Admin, SchemaRegistryClient? Registry, StateDirectory State, ProcessingLogWriter ProcessingLog, ILogger Logger)
{
    /// <summary>A request cannot make one query use more memory than this for its cache.</summary>
    private const long MaxCacheBytes = 1L << 30;

    public MemoryShares? Memory { get; init; }

    public StreamsOptions StreamsOptionsOf(SqlSettings settings)
    {
        var compression = Enum.Parse<CompressionType>(settings[SqlSettings.CompressionType], ignoreCase: true);
        var standbys = (int)settings.NumberOf(SqlSettings.StandbyReplicas);
        return new()
        {
            Client = Options.Client,
            SharedState = State,
            SharedMemory = Memory,
            ProcessingGuarantee = settings[SqlSettings.ProcessingGuarantee] == SqlSettings.ProcessingGuarantee.Default
                ? ProcessingGuarantee.AtLeastOnce
                : ProcessingGuarantee.ExactlyOnce,
            CommitInterval = TimeSpan.FromMilliseconds(Math.Min(settings.NumberOf(SqlSettings.CommitIntervalMs), TimeSpan.MillisecondsPerDay)),
            CacheBytes = Math.Min(settings.NumberOf(SqlSettings.CacheMaxBytes), MaxCacheBytes),
            Threads = (int)settings.NumberOf(SqlSettings.StreamThreads),
            StandbyReplicas = standbys > 0 ? standbys : null,
            AutoOffsetReset = Enum.Parse<AutoOffsetReset>(settings[SqlSettings.AutoOffsetReset], ignoreCase: true),
            ConfigureProducer = producer => ClientOptionsReader.ReadProducer(
                ReaderOf(ClientSettings.ProducerPrefix, settings), producer with { CompressionType = compression }),
            ConfigureConsumer = consumer =>
                ClientOptionsReader.ReadConsumer(ReaderOf(ClientSettings.ConsumerPrefix, settings), consumer),
            TopicConfigs = ClientSettings.Under(ClientSettings.TopicPrefix, settings)
                .ToDictionary(static config => config.Key, static string? (config) => config.Value),
            ReplicationFactor = (short)settings.NumberOf(SqlSettings.ReplicationFactor),
            RecordsPerTurn = (int)settings.NumberOf(SqlSettings.MaxPollRecords),
            MaxTaskIdle =
                TimeSpan.FromMilliseconds(Math.Clamp(settings.NumberOf(SqlSettings.MaxTaskIdleMs), -1, int.MaxValue)),
            // A single server need not wait for further members.
            GroupConfigs = Options.AdvertisedUrl is null ? new Dictionary<string, string> { ["streams.initial.rebalance.delay.ms"] = "0" } : [],
        };
    }

    private static PropertyReader ReaderOf(string prefix, SqlSettings settings) =>
        new(ClientSettings.Under(prefix, settings), static _ => true);
}
