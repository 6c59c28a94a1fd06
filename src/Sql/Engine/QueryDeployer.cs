using Platform.Client;
using Platform.Client.Producing;
using Platform.Sql.Catalog;
using Platform.Sql.Planning;
using Platform.Sql.Types;
using Platform.Streams.Runtime;

namespace Platform.Sql.Engine;

/// <summary>Fixes where a new or rebuilt query starts, so that it misses no record after the statement.</summary>
internal sealed class QueryDeployer(EngineServices services, QueryDefinition query)
{
    private readonly SqlSettings _settings = SqlSettings.Restore(query.Settings);

    /// <summary>The topics that no longer have all the records that a rebuilt query had read.</summary>
    public List<string> IncompleteTopics { get; } = [];

    /// <summary>Rejects producer configs that contradict each other, before the statement has any effect.</summary>
    public void CheckSettings()
    {
        try
        {
            services.StreamsOptionsOf(_settings).ConfigureProducer!(new ProducerOptions()).Validate();
        }
        catch (ArgumentException error)
        {
            throw new SqlException($"The producer properties are invalid: {error.Message}.", inner: error);
        }
    }

    /// <summary>A rebuilt query starts where its <paramref name="previous"/> deployment did.</summary>
    public async Task<QueryDeployment> DeployAsync(
        long sequence, QueryDeployment? previous, CancellationToken cancellation)
    {
        var startsAtEnd = _settings[SqlSettings.AutoOffsetReset] == "latest";
        var offsets = new Dictionary<string, long[]>();
        var ids = new Dictionary<string, string>();
        foreach (var topic in query.Sources.DefaultIfEmpty(query.Sink).Select(static one => one.Topic).Distinct())
        {
            var logs = await ReadLogsAsync(topic, cancellation);
            ids[topic] = logs[0].TopicId;
            offsets[topic] = previous is null
                ? Array.ConvertAll(logs, log => startsAtEnd ? log.End : log.Start)
                : OriginalOffsets(topic, logs, previous);
        }
        var application = ServiceNames.ApplicationId(services.Options.ServiceId, query.Id, sequence);
        return new(application, offsets)
        {
            TopicIds = ids,
            Layout = StateLayout.Of(QueryCompiler.Compile(query, application, services.Registry, static _ => { })),
            PositionTopicId = (await CreatePositionTopicAsync(application, cancellation))?.Id.ToString(),
        };
    }

    private async Task<LogRange[]> ReadLogsAsync(string topic, CancellationToken cancellation)
    {
        var count = (await services.Admin.DescribeTopicAsync(topic, cancellation)).Partitions.Count;
        var partitions = Enumerable.Range(0, count).Select(index => new TopicPartition(topic, index)).ToArray();
        var logs = await LogRange.ReadAsync(services.Admin, partitions, cancellation);
        return Array.ConvertAll(partitions, partition => logs[partition]);
    }

    private long[] OriginalOffsets(string topic, LogRange[] logs, QueryDeployment previous)
    {
        var original = previous.StartOffsets[topic];
        var isReplaced = (previous.TopicIds?[topic] ?? logs[0].TopicId) != logs[0].TopicId
            || original.Length > logs.Length || original.Where((offset, index) => offset > logs[index].End).Any();
        var offsets = new long[logs.Length];
        if (!isReplaced)
            original.CopyTo(offsets, 0);
        if (isReplaced || offsets.Where((offset, index) => offset < logs[index].Start).Any())
            IncompleteTopics.Add(topic);
        return offsets;
    }

    private async Task<PositionTopic?> CreatePositionTopicAsync(string application, CancellationToken cancellation)
    {
        try
        {
            var options = services.StreamsOptionsOf(_settings);
            return await PositionTopic.OpenAsync(services.Admin, application, options, cancellation);
        }
        catch (KafkaException error) when (error.Code is ErrorCode.InvalidReplicationFactor or ErrorCode.InvalidConfig)
        {
            throw new SqlException($"The query's internal topics cannot be created: {error.Message}", inner: error);
        }
    }
}
