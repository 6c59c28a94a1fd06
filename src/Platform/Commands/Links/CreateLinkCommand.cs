using Platform.Client;
using Platform.Client.Configuration;
using Platform.Commands.Connectors;
using Platform.Connect;
using Platform.Connect.Rest;
using Platform.Connectors.Links;
using Platform.Hosting;
using Platform.Operations.Admin;
using Platform.Operations.Copying;
using Platform.Serialization.Registry;

namespace Platform.Commands.Links;

/// <summary>`platform links create`: checks a source, and starts the connector of its link.</summary>
internal static class CreateLinkCommand
{
    private static readonly Option<string> Source = new("--source")
    {
        Description = "Bootstrap servers of the source cluster.",
        HelpName = "host:port",
        Required = true,
    };

    private static readonly Option<string?> SourceConfig = new("--source-config")
    {
        Description =
            "Client properties for the source and its schema registry. The workers must have the files that they name.",
        HelpName = "client.properties",
    };

    private static readonly Option<string?> SourceRegistry = new("--source-schema-registry")
    {
        Description = "URL of the source's schema registry. Default: schema.registry.url of --source-config.",
        HelpName = "url",
    };

    private static readonly Option<string[]> Exclude = new("--exclude")
    {
        Description = "Topic to leave out, with wildcards; may be repeated.",
    };
    private static readonly Option<string[]> Set = new("--set", "-s")
    {
        Description = "Config of the link, as key=value; may be repeated.",
    };
    private static readonly Option<bool> DryRun = new("--dry-run")
    {
        Description = "Only list what the link would not carry over.",
    };

    private static readonly Option<bool> Reverse = new("--reverse")
    {
        Description = "Go back: turn this cluster's topics into mirrors of their promoted mirrors in the source.",
    };

    public static Command Create() => ClientCommand.ForAdmin("create",
        "Start to copy topics, group offsets, ACLs, quotas and schemas.", RunAsync, LinksCommand.Name,
        Source, SourceConfig, SourceRegistry, LinksCommand.Topic, Exclude, Reverse, Set, DryRun,
        Connection.ConnectUrl, Connection.SchemaRegistry);

    private static async Task RunAsync(
        AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var name = parsed.GetValue(LinksCommand.Name)!;
        var config = ConfigOf(name, parsed);
        if (!await new LinkAdmin(admin).CanBeTargetAsync(cancellation))
            throw new CommandException(LinkRules.TargetIsKafka);
        using var connect = new Connection(parsed).OpenConnect();
        if (!await LinkConnector.IsWorkerOfAsync(connect, admin, cancellation))
            throw new CommandException(
                $"the worker at {connect.Url} belongs to another cluster. Specify {Connection.ConnectUrl.Name}");
        await ConnectorsCommand.RequireValidAsync(connect, config, "link", cancellation);
        if (parsed.GetValue(DryRun))
        {
            // The operator's credentials take the place of the worker's, unless --set names the registry.
            var isSet = KeyValues.ParseAll(parsed.GetValue(Set))
                .Any(one => one.Key == LinkCreation.TargetRegistryConfig);
            await SurveyAsync(admin, name, config, () => isSet ? null : RegistryOf(parsed), output, cancellation);
            return;
        }
        await connect.CreateAsync(new ConnectorDefinition(name, config, null), cancellation);
        if (!config.ContainsKey(ClusterLinkConnector.SourceRegistry.Name))
            Output.Warning($"The link copies no schemas, because it has no {SourceRegistry.Name}.");
        output.Done($"created link {name}; 'platform links describe {name}' shows its progress",
            new { Link = name, Action = "created" });
    }

    private static Dictionary<string, string> ConfigOf(string name, ParseResult parsed)
    {
        var properties = parsed.GetValue(SourceConfig) is { } path ? ClientProperties.Load(path) : [];
        // Without providers of its own, the file's variables are those of the workers, which then store no secret.
        var resolved = ConfigProviders.AreDeclaredIn(properties) ? ConfigProviders.Resolve(properties) : properties;
        var link = new LinkCreation(name, parsed.GetValue(Source)!)
        {
            SourceProperties = resolved.Where(property => !ConfigProviders.Covers(property.Key)),
            SourceRegistry = parsed.GetValue(SourceRegistry),
            Topics = parsed.GetValue(LinksCommand.Topic) ?? [],
            Excluded = parsed.GetValue(Exclude) ?? [],
            IsReversed = parsed.GetValue(Reverse),
            Overrides = KeyValues.ParseAll(parsed.GetValue(Set)),
        };
        // The operator's own credentials for that registry must not end up in a connector.
        var config = link.ToConfig(
            () => string.Join(',', RegistryOf(parsed).Urls.Select(RegistryHttp.WithoutCredentials)));
        ShareWithRegistry(config);
        return config;
    }

    // As in every other command, the registry gets the brokers' CA and password unless it has its own. Only the
    // final configs show that, because --set can change its URL and its credentials.
    private static void ShareWithRegistry(Dictionary<string, string> config)
    {
        if (!config.TryGetValue(LinkCreation.SourceRegistryConfig, out var url))
            return;
        var all = new Config(config);
        var source = all.WithPrefix("source.cluster.").Values
            .Where(one => PropertyGroups.Of(one.Key) == PropertyGroup.Security)
            .Concat(all.WithPrefix("source.").Values.Where(one => PropertyGroups.Of(one.Key) == PropertyGroup.Registry))
            .ToDictionary();
        try
        {
            var properties = new ClientProperties(SourceConfig.Name, source);
            var shared = properties.ForService(ClientProperties.RegistryPrefix, url);
            // The link's errors name the short form of the password's config, which conflicts with the long one.
            foreach (var (name, value) in shared.Where(one => !source.ContainsKey(one.Key)))
                config["source." + name.Replace("schema.registry.basic.", "basic.", StringComparison.Ordinal)] = value;
        }
        catch (FormatException)
        {
            // Only the workers can resolve these variables, so the registry needs its own configs.
        }
    }

    private static SchemaRegistryOptions RegistryOf(ParseResult parsed)
    {
        using var target = new Connection(parsed).OpenRegistry();
        return target.Options;
    }

    private static async Task SurveyAsync(
        AdminClient target, string name, Dictionary<string, string> config, Func<SchemaRegistryOptions?> registry,
        Output output, CancellationToken cancellation)
    {
        LinkSettings settings;
        try
        {
            // The variables are meant for the workers' providers. Unresolved, they would be sent as passwords.
            var resolved = ConfigProviders.Resolve(config.Append(new("config.providers", "env,file,directory")));
            settings = new LinkSettings(new PluginContext(new Config(resolved))
            {
                ConnectorName = name,
                Kafka = target.Cluster.Options,
                ReadRegistry = registry,
            });
        }
        catch (FormatException error)
        {
            throw new CommandException($"the check runs on this machine, not on a worker. {error.Message}");
        }
        catch (ConfigException error)
        {
            throw new CommandException(
                $"the check runs on this machine, where {error.Key} is invalid: {error.Message}");
        }
        await using var source = new AdminClient(settings.Source);
        try
        {
            await source.ListTopicsAsync(true, cancellation);
        }
        catch (KafkaException error)
        {
            throw new CommandException(
                $"the check runs on this machine, which cannot connect to the source: {error.Message}");
        }
        // The worker's principal may see too few topics to recognize its own cluster on another listener.
        await target.ListTopicsAsync(true, cancellation);
        if (settings.ProblemOfSource(source.Cluster.Metadata, target.Cluster.Metadata) is { } problem)
            throw new CommandException(problem);
        var survey = new LinkSurvey(settings, source, target);
        await survey.RunAsync(cancellation);
        PrintSurvey(name, survey, output);
    }

    private static void PrintSurvey(string name, LinkSurvey survey, Output output)
    {
        // Version 0.3 has printed this kind in capitals.
        static string KindOf(Difference difference) =>
            difference.Kind == DifferenceKind.Acl ? "ACL" : StoredNames<DifferenceKind>.Of(difference.Kind);

        var lines = survey.Differences.Select(difference => $"  {KindOf(difference)}: {difference}");
        var omissions = survey.Differences.Select(one => new { Kind = KindOf(one), one.Description });
        var summary = $"the link would copy {Output.Count(survey.Topics.Count, "topic")}";
        output.Done(
            survey.Differences.Count == 0
                ? summary
                : string.Join('\n', lines.Prepend($"{summary}, and would not carry over:")),
            new { Link = name, survey.Topics, omissions, survey.Differences });
    }
}
