using System.Diagnostics;
using Platform.Client;
using Platform.Connect.Rest;

namespace Platform.Commands.Connectors;

/// <summary>`platform connectors describe`: what the worker and the brokers know about a connector.</summary>
internal static class ConnectorReport
{
    private const int BrokerTimeoutMs = 3_000;
    private const int WorkerPort = 8083;
    private static readonly TimeSpan RateInterval = TimeSpan.FromSeconds(1);

    public static async Task PrintAsync(ConnectClient connect, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var name = parsed.GetValue(ConnectorsCommand.Name)!;
        if ((await connect.ListAsync(cancellation)).GetValueOrDefault(name) is not { Status: { } status, Info: { } info } connector)
            throw new UnfinishedException($"connector {name} does not exist; 'platform connectors list' shows the existing connectors");
        var mask = await connect.GetMaskAsync(info.Config, cancellation);
        var config = new SortedDictionary<string, string>(mask.Apply(info.Config).ToDictionary(), StringComparer.Ordinal);
        status = mask.Apply(status, info.Config);
        var failedRecords = connector.FailedRecords ?? [];
        // A task that fails on its first records may not have reported their topic.
        var used = (connector.Topics ?? await connect.GetTopicsAsync(name, cancellation)).Union(failedRecords.Select(record => record.Topic));
        var topics = await MeasureAsync(connect, info, [.. used], parsed, cancellation);
        if (output.IsJson)
        {
            Output.Json(
                new { Name = name, status.Type, State = ConnectClient.OverallState(status), status.Connector, status.Tasks, failedRecords, topics, config });
            return;
        }

        Output.Line($"{status.Type} connector {name}: {ConnectClient.OverallState(status)}\n");
        output.Rows(status.Tasks, ("TASK", task => task.Id), ("STATE", task => task.State), ("WORKER", task => task.WorkerId),
            ("SKIPPED RECORDS", task => task.SkippedRecords));
        PrintCause("connector", status.Connector.Trace);
        foreach (var task in status.Tasks)
        {
            PrintCause($"task {task.Id}", task.Trace);
            if (task.Snapshot is not null)
                Output.Line($"\nincremental snapshot: {task.Snapshot}");
            if (task.Warning is not null)
                Output.Line($"\nwarning of task {task.Id}: {task.Warning.ReplaceLineEndings("\n  ")}");
        }
        foreach (var record in failedRecords)
            Output.Line(
                $"\nTo see the record that task {record.Task} failed on: platform consume {record.Topic} -p {record.Partition} -o {record.Offset} -n 1");
        if (topics.Count > 0)
        {
            Output.Line("");
            output.Rows(topics, ("TOPIC", topic => topic.Topic), ("RECORDS/S IN", topic => topic.RecordsPerSecond), ("LAG", topic => topic.Lag));
        }
        Output.Line($"\n{string.Join('\n', config.Select(property => $"{property.Key}={property.Value}"))}");
    }

    // --json has the stack frames.
    private static void PrintCause(string subject, string? trace)
    {
        if (trace is not null)
            Output.Line($"\n{subject}: {string.Join("\n  ", FailureTrace.Messages(trace))}");
    }

    private static async Task<List<TopicActivity>> MeasureAsync(
        ConnectClient connect, ConnectorInfo connector, IReadOnlyList<string> topics, ParseResult parsed, CancellationToken cancellation)
    {
        if (topics.Count == 0)
            return [];
        List<TopicActivity> unknown = [.. topics.Select(topic => new TopicActivity(topic, null, null))];
        if (!KnowsBrokers(parsed))
        {
            Output.Warning("throughput and lag are unknown: specify the worker's cluster with --bootstrap-server");
            return unknown;
        }
        var connection = new Connection(parsed);
        try
        {
            var client = connection.ClientOptions() with { DefaultApiTimeoutMs = BrokerTimeoutMs };
            await using var admin = new AdminClient(client);
            if ((await admin.DescribeClusterAsync(cancellation)).ClusterId == (await connect.GetServerInfoAsync(cancellation)).KafkaClusterId)
                return await MeasureAsync(admin, connector, topics, cancellation);
            Output.Warning($"throughput and lag are unknown: the worker belongs to another cluster than {connection}; use --bootstrap-server");
        }
        catch (Exception error) when (error is KafkaException or TimeoutException or CommandException)
        {
            Output.Warning($"throughput and lag are unknown: {error.Message} ({connection})");
        }
        return unknown;
    }

    // The default bootstrap server belongs only to the default worker.
    private static bool KnowsBrokers(ParseResult parsed)
    {
        if (parsed.Has(Connection.BootstrapServer) || parsed.Has(Connection.Profile))
            return true;
        if (parsed.GetValue(Connection.ConnectUrl) is not { } url)
            return true;
        return Uri.TryCreate(url, UriKind.Absolute, out var worker) && worker is { IsLoopback: true, Port: WorkerPort };
    }

    private static async Task<List<TopicActivity>> MeasureAsync(
        AdminClient admin, ConnectorInfo connector, IReadOnlyList<string> topics, CancellationToken cancellation)
    {
        var described = await admin.DescribeTopicsAsync(topics, cancellation);
        var partitions = described.SelectMany(topic => topic.Partitions.Select((_, index) => new TopicPartition(topic.Name, index))).ToList();
        var starts = await admin.ListOffsetsAsync(partitions, OffsetSpec.Earliest, cancellation);
        var before = await admin.ListOffsetsAsync(partitions, OffsetSpec.Latest, cancellation);
        var clock = Stopwatch.StartNew();
        await Task.Delay(RateInterval, cancellation);
        var committed = connector.Type == "sink" ? await admin.ListGroupOffsetsAsync(ConnectClient.GroupOf(connector), cancellation: cancellation) : null;
        var ends = await admin.ListOffsetsAsync(partitions, OffsetSpec.Latest, cancellation);

        long LagOf(TopicPartition partition) => ends[partition].Offset
            - Math.Max(starts[partition].Offset, committed?.GetValueOrDefault(partition).Offset ?? 0);

        var activities = new List<TopicActivity>();
        foreach (var topic in partitions.GroupBy(partition => partition.Topic))
        {
            var isKnown = topic.All(partition => (starts[partition].Error, before[partition].Error, ends[partition].Error) == default);
            var rate = (long)Math.Round(topic.Sum(partition => ends[partition].Offset - before[partition].Offset) / clock.Elapsed.TotalSeconds);
            var hasLag = isKnown && committed is not null && topic.All(partition => LagOf(partition) >= 0);
            activities.Add(new TopicActivity(topic.Key, isKnown ? rate : null, hasLag ? topic.Sum(LagOf) : null));
        }
        return activities;
    }

    /// <summary>What producers write to a topic, and how far a sink's committed offsets are from its end. Null is unknown.</summary>
    private sealed record TopicActivity(string Topic, long? RecordsPerSecond, long? Lag);
}
