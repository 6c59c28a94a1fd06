namespace Platform.Commands;

/// <summary>`platform topics`: what topics there are, and changing them.</summary>
internal static class TopicsCommand
{
    private static readonly Argument<string> Topic = new("topic") { Description = "Name of the topic." };

    private static readonly Option<int> Partitions = new("--partitions", "-p")
    {
        Description = "Number of partitions. Default: the cluster's num.partitions.",
        DefaultValueFactory = _ => -1,
    };

    private static readonly Option<short> ReplicationFactor = new("--replication-factor", "-r")
    {
        Description = "Replication factor. Default: the cluster's default.replication.factor.",
        DefaultValueFactory = _ => (short)-1,
    };

    private static readonly Option<string[]> Config = new("--config", "-c") { Description = "Config to set, as key=value; may be repeated." };
    private static readonly Option<bool> IncludeInternal = new("--internal") { Description = "Include internal topics." };
    private static readonly Option<bool> IfNotExists = new("--if-not-exists") { Description = "Do nothing if the topic already exists." };

    private static readonly Option<bool> UnderReplicated = new("--under-replicated")
    {
        Description = "List the under-replicated partitions instead, including those of internal topics.",
    };

    private static readonly Option<bool> Deleted = new("--deleted") { Description = "List the deleted topics that can be undeleted instead." };

    private static readonly Option<bool> DryRun = new("--dry-run") { Description = "Only validate the change." };
    private static readonly Option<bool> Unclean = new("--unclean")
    {
        Description = "Elect any live replica as the leader of an offline partition. This can lose acknowledged records.",
    };

    /// <summary>The noun with its verbs.</summary>
    public static Command Create() => new("topics", "List, create, describe, alter, delete and undelete topics.")
    {
        ClientCommand.ForAdmin("list", "List the topics.", ListAsync, IncludeInternal, UnderReplicated, Deleted),
        ClientCommand.ForAdmin("create", "Create a topic.", CreateAsync, Topic, Partitions, ReplicationFactor, Config, IfNotExists),
        ClientCommand.ForAdmin("describe", "Show the leader, replicas, ISR and offsets of each partition.", DescribeAsync, Topic),
        TopicClientsCommand.Create(),
        ClientCommand.ForAdmin("alter", "Add partitions or change configs.", AlterAsync, Topic, Partitions, Config, DryRun),
        ClientCommand.ForAdmin("elect", "Elect the preferred replicas as leaders.", ElectAsync, Topic, PartitionNumbers.Option, Unclean),
        RebalanceCommand.CreateReassign(),
        DeleteRecordsCommand.Create(),
        DeletedTopicsCommand.Delete(),
        DeletedTopicsCommand.Undelete(),
        DeletedTopicsCommand.Purge(),
    };

    private static async Task ListAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        parsed.AllowOneOf(Deleted, UnderReplicated);
        if (parsed.GetValue(Deleted))
        {
            await DeletedTopicsCommand.ListAsync(admin, output, cancellation);
            return;
        }
        if (parsed.GetValue(UnderReplicated))
        {
            await ListUnderReplicatedAsync(admin, output, cancellation);
            return;
        }
        var topics = await admin.ListTopicsAsync(parsed.GetValue(IncludeInternal), cancellation);
        var rows = topics.Select(t => new
        {
            t.Name,
            Partitions = t.Partitions.Count,
            ReplicationFactor = t.Partitions.Count == 0 ? 0 : t.Partitions[0].Replicas.Count,
            Id = t.Id.ToString(),
        }).ToList();
        output.Rows(rows, ("TOPIC", r => r.Name), ("PARTITIONS", r => r.Partitions), ("REPLICAS", r => r.ReplicationFactor), ("ID", r => r.Id));
    }

    private static async Task ListUnderReplicatedAsync(AdminClient admin, Output output, CancellationToken cancellation)
    {
        var rows = (
            from topic in await admin.ListTopicsAsync(includeInternal: true, cancellation)
            from partition in topic.Partitions.OrderBy(partition => partition.Index)
            where partition.InSyncReplicas.Count < partition.Replicas.Count
            select new { Topic = topic.Name, Partition = partition.Index, Leader = partition.LeaderId, partition.Replicas, Isr = partition.InSyncReplicas })
            .ToList();
        output.Rows(rows, ("TOPIC", r => r.Topic), ("PARTITION", r => r.Partition), ("LEADER", r => r.Leader),
            ("REPLICAS", r => r.Replicas), ("ISR", r => r.Isr));
    }

    private static async Task CreateAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var name = parsed.GetValue(Topic)!;
        var topic = new NewTopic(name, parsed.GetValue(Partitions), parsed.GetValue(ReplicationFactor))
        {
            Configs = KeyValues.ParseAll(parsed.GetValue(Config)).ToDictionary(c => c.Key, c => (string?)c.Value),
        };
        var results = await admin.CreateTopicsAsync([topic], cancellation: cancellation);
        var exists = results[0].Error == ErrorCode.TopicAlreadyExists && parsed.GetValue(IfNotExists);
        if (!exists)
            results.ThrowIfAnyFailed();
        output.Done(exists ? $"topic {name} already exists" : $"created topic {name}", new { Topic = name, Created = !exists });
    }

    private static async Task DescribeAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var topic = await admin.DescribeTopicAsync(parsed.GetValue(Topic)!, cancellation);
        var partitions = topic.Partitions.Select(p => new TopicPartition(topic.Name, p.Index)).ToList();
        var first = await LedPartitions.OffsetsAsync(admin, partitions, OffsetSpec.Earliest, cancellation);
        var next = await LedPartitions.OffsetsAsync(admin, partitions, OffsetSpec.Latest, cancellation);
        var eligible = await admin.EligibleLeadersAsync(topic.Name, cancellation);
        var rows = topic.Partitions.Select(p => new
        {
            Partition = p.Index,
            Leader = p.LeaderId,
            p.LeaderEpoch,
            p.Replicas,
            Isr = p.InSyncReplicas,
            eligible.GetValueOrDefault(p.Index)?.Elr,
            eligible.GetValueOrDefault(p.Index)?.LastKnownElr,
            StartOffset = first[new(topic.Name, p.Index)],
            EndOffset = next[new(topic.Name, p.Index)],
        }).ToList();
        if (!output.IsJson)
            Console.WriteLine($"{topic.Name}  id {topic.Id}  {Output.Count(topic.Partitions.Count, "partition")}");
        output.Rows(rows, ("PARTITION", r => r.Partition), ("LEADER", r => r.Leader), ("EPOCH", r => r.LeaderEpoch),
            ("REPLICAS", r => r.Replicas), ("ISR", r => r.Isr), ("ELR", r => r.Elr), ("LAST ELR", r => r.LastKnownElr),
            ("START", r => r.StartOffset), ("END", r => r.EndOffset));
    }

    private static async Task AlterAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var name = parsed.GetValue(Topic)!;
        var partitions = parsed.GetValue(Partitions);
        var changes = KeyValues.ParseAll(parsed.GetValue(Config)).Select(c => AlterConfig.Set(c.Key, c.Value)).ToList();
        if (partitions < 0 && changes.Count == 0)
            throw new CommandException("nothing to alter: specify --partitions or --config key=value");
        var alteration = new TopicAlteration(name, partitions < 0 ? null : partitions, changes);
        var isDryRun = parsed.GetValue(DryRun);
        await (isDryRun ? alteration.ValidateAsync(admin, cancellation) : alteration.ApplyAsync(admin, cancellation));
        output.Done($"{(isDryRun ? "would alter" : "altered")} topic {name}", new { Topic = name, Altered = !isDryRun });
    }

    private static async Task ElectAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var name = parsed.GetValue(Topic)!;
        var type = parsed.GetValue(Unclean) ? ElectionType.Unclean : ElectionType.Preferred;
        var partitions = await LeaderElection.SelectAsync(admin, name, PartitionNumbers.Of(parsed), cancellation);
        var results = await LeaderElection.RunAsync(admin, type, partitions, cancellation);
        var elected = results.Select(partition => partition.Partition).ToList();
        output.Done(elected.Count == 0 ? $"topic {name} needs no election" : $"elected leaders of {name}: partitions {string.Join(", ", elected)}",
            new { Topic = name, Elected = elected });
    }
}
