namespace Platform.Commands;

/// <summary>`platform configs`: settings of topics, brokers, groups and subscriptions, with where each value comes from.</summary>
internal static class ConfigsCommand
{
    private static readonly Option<string?> Topic = new("--topic", "-t") { Description = "Name of a topic." };
    private static readonly Option<string?> Broker = new("--broker") { Description = "Broker id, or 'default' for the cluster-wide default." };
    private static readonly Option<int?> BrokerLogger = new("--broker-logger")
    {
        Description = "Broker id. Its configs are the log levels, such as root=DEBUG. They are reset by a restart.",
    };
    private static readonly Option<string?> Group = new("--group", "-g") { Description = "Id of a group." };
    private static readonly Option<string?> ClientMetrics = new("--client-metrics")
    {
        Description = "Name of a client metrics subscription. Its configs are metrics, interval.ms and match.",
    };
    private static readonly Option<bool> All = new("--all") { Description = "Include configs that have their default value." };
    private static readonly Option<string[]> Set = new("--set", "-s") { Description = "Config to set, as key=value; may be repeated." };
    private static readonly Option<string[]> Delete = new("--delete", "-d") { Description = "Config to reset to its default; may be repeated." };

    /// <summary>The noun with its verbs.</summary>
    public static Command Create() => new(
        "configs", "Describe and alter the configs of topics, brokers, groups and client metrics subscriptions.")
    {
        ClientCommand.ForAdmin(
            "describe", "Show the configs that differ from their defaults, "
                + "or all configs with --all.", DescribeAsync, Topic, Broker, BrokerLogger, Group, ClientMetrics, All),
        ClientCommand.ForAdmin("alter", "Set or delete configs.", AlterAsync, Topic, Broker, BrokerLogger, Group, ClientMetrics, Set, Delete),
    };

    private static async Task DescribeAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var described = (await admin.DescribeConfigsAsync([Resource(parsed)], includeSynonyms: true, cancellation: cancellation))[0];
        Client.KafkaException.ThrowIfError(described.Error, NameOf(described.Resource), described.ErrorMessage);
        var rows = described.Entries.Where(e => parsed.GetValue(All) || !e.IsDefault)
            .Select(e => new { e.Name, Value = e.IsSensitive ? null : e.Value, Source = e.Source.ToString(), e.IsReadOnly }).ToList();
        output.Rows(rows, ("NAME", r => r.Name), ("VALUE", r => r.Value), ("SOURCE", r => r.Source), ("READ-ONLY", r => r.IsReadOnly ? "yes" : ""));
    }

    private static async Task AlterAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var resource = Resource(parsed);
        List<AlterConfig> changes =
        [
            .. KeyValues.ParseAll(parsed.GetValue(Set)).Select(c => AlterConfig.Set(c.Key, c.Value)),
            .. (parsed.GetValue(Delete) ?? []).Select(AlterConfig.Delete),
        ];
        if (changes.Count == 0)
            throw new CommandException("nothing to alter: specify --set key=value or --delete key");
        await admin.IncrementalAlterConfigsAsync(
            new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>> { [resource] = changes }, cancellation: cancellation).ThrowIfAnyFailed();
        output.Done($"altered {NameOf(resource)}", new { Resource = NameOf(resource), Changes = changes.Count });
    }

    // The protocol identifies the cluster-wide defaults by an empty name.
    private static string NameOf(ConfigResource resource) => resource == ConfigResource.BrokerDefaults ? "Broker 'default'" : resource.ToString();

    private static ConfigResource Resource(ParseResult parsed)
    {
        ConfigResource?[] given =
        [
            parsed.GetValue(Topic) is { } topic ? ConfigResource.Topic(topic) : null,
            parsed.GetValue(Broker) is { } broker ? OfBroker(broker) : null,
            parsed.GetValue(BrokerLogger) is { } id ? new ConfigResource(ConfigResourceType.BrokerLogger, $"{id}") : null,
            parsed.GetValue(Group) is { } group ? new ConfigResource(ConfigResourceType.Group, group) : null,
            parsed.GetValue(ClientMetrics) is { } subscription ? new ConfigResource(ConfigResourceType.ClientMetrics, subscription) : null,
        ];
        return given.OfType<ConfigResource>().ToList() is [var resource] ? resource
            : throw new CommandException("specify one of --topic NAME, --broker ID, --broker-logger ID, --group NAME and --client-metrics NAME");
    }

    private static ConfigResource OfBroker(string id) => id == "default" ? ConfigResource.BrokerDefaults
        : int.TryParse(id, out var number) ? ConfigResource.Broker(number)
        : throw new CommandException($"--broker takes a number or 'default', not '{id}'");
}
