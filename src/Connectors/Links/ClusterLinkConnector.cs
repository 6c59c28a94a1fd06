using System.Text.RegularExpressions;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Operations.Admin;
using Platform.Operations.Copying;

namespace Platform.Connectors.Links;

/// <summary>
/// Copies a cluster with its offsets into read-only mirror topics. <c>platform links</c> controls it.
/// </summary>
[Plugin(ClassName)]
public sealed partial class ClusterLinkConnector : SourceConnector
{
    internal const string ClassName = "ClusterLinkConnector";

    /// <summary>The number of tasks, among which the topics are divided by their names.</summary>
    internal const string TaskCount = "link.tasks";

    internal static readonly ConfigKey<string> SourceServers = ConfigKey.String("source.cluster.bootstrap.servers",
        "The source cluster. Its other client configs also follow the prefix source.cluster.");

    internal static readonly ConfigKey<string?> SourceId = ConfigKey.OptionalString("expected.source.cluster.id",
        "The id that the source cluster must have. By default, the link accepts any other cluster.");

    internal static readonly ConfigKey<bool> Validates = ConfigKey.Boolean(LinkCreation.ValidationConfig,
        "Whether a change of the configs is rejected if the worker cannot connect to the source.", true);

    internal static readonly ConfigKey<IReadOnlyList<string>> Topics = ConfigKey.List("topics",
        "The topics to mirror, with * and ? as wildcards. A name that starts with _ needs a pattern that does.", "*");

    internal static readonly ConfigKey<IReadOnlyList<string>> ExcludedTopics =
        ConfigKey.List("topics.exclude", "The topics to leave out, with * and ? as wildcards.");

    internal static readonly ConfigKey<IReadOnlyList<string>> ExcludedConfigs =
        ConfigKey.List(
            "topic.config.sync.exclude", "The topic configs that the link leaves as they are in the target.");

    internal static readonly ConfigKey<IReadOnlyList<string>> IncludedConfigs =
        ConfigKey.List("topic.config.sync.include", "The topic configs that the link copies. The default is all. "
            + "Those that decide which records a topic keeps are copied unless they are excluded.");

    internal static readonly ConfigKey<long?> ConfigSyncMs = ConfigKey.OptionalInt64("topic.config.sync.ms",
        "How often topic configs are copied. The default is each refresh, every one to ten seconds. A promotion, or a "
        + "change of a config that decides which records a topic keeps, does not wait.", min: 1, max: int.MaxValue);

    internal static readonly ConfigKey<int> ReplicationFactor = ConfigKey.Int32("replication.factor",
        "The replication factor of new mirror topics. -1 is that of the source, limited to the number of brokers.",
        -1, min: -1, max: short.MaxValue);

    internal static readonly ConfigKey<bool> SyncsOffsets =
        ConfigKey.Boolean("consumer.offset.sync.enable", "Whether the offsets of groups are copied.", true);

    internal static readonly ConfigKey<int> OffsetSyncMs =
        ConfigKey.Int32("consumer.offset.sync.ms", "How often the offsets of groups are copied.", 5000, min: 100);

    internal static readonly ConfigKey<IReadOnlyList<string>> ExcludedGroups =
        ConfigKey.List("groups.exclude", "The groups whose offsets are not copied, with * and ? as wildcards.");

    internal static readonly ConfigKey<bool> SyncsAcls = ConfigKey.Boolean(
        "acl.sync.enable", "Whether ACLs are copied.", true);

    internal static readonly ConfigKey<long?> AclSyncMs = ConfigKey.OptionalInt64("acl.sync.ms",
        "How often ACLs and quotas are copied. The default is metadata.sync.ms.", min: 100, max: int.MaxValue);

    internal static readonly ConfigKey<bool> ChecksLogins = ConfigKey.Boolean("credential.check.enable",
        "Whether the link reports the users with copied ACLs who have no password or API key in the target.", true);

    internal static readonly ConfigKey<bool> SyncsQuotas =
        ConfigKey.Boolean("quota.sync.enable", "Whether client quotas are copied.", true);

    internal static readonly ConfigKey<int> MetadataSyncMs =
        ConfigKey.Int32("metadata.sync.ms", "How often ACLs, quotas and schemas are copied.", 5000, min: 100);

    internal static readonly ConfigKey<string?> SourceRegistry = ConfigKey.OptionalString("source.schema.registry.url",
        "The registry whose schemas are copied. Its other client configs also follow the prefix source.");

    internal static readonly ConfigKey<string?> TargetRegistry = ConfigKey.OptionalString("target.schema.registry.url",
        "The registry that receives the schemas. Its other client configs also follow the prefix target. Without any, "
        + "the link uses those of the worker's schema.registry.url, if that is the same registry.");

    internal static readonly ConfigKey<bool> SyncsKeys = ConfigKey.Boolean(LinkCreation.KeySyncConfig,
        "Whether the registry's keys for field-level encryption are copied. The CLI and the dashboard set it to true "
        + "for a new link. While it is not set, the link reports such keys.", false);

    internal static readonly ConfigKey<IReadOnlyList<string>> Services = ConfigKey.List(LinkCreation.ServicesConfig,
        $"The services that move with the topics: {LinkSettings.ServiceNames}. For a new link, the CLI and the "
        + "dashboard set all of them, or only queues if the link selects topics.");

    internal static readonly ConfigKey<int> SchemaIdGap = ConfigKey.Int32("schema.id.gap",
        "The least number of the source's next schema ids that the target's registry skips. With 0, the registries "
        + "can assign one id to different schemas, and the link copies records nevertheless.",
        200_000, min: 0, max: 100_000_000);

    internal static readonly ConfigKey<bool> IsReversed = ConfigKey.Boolean("reverse",
        "Whether a topic becomes a mirror of its own promoted mirror, if it has received no records since.", false);

    internal static readonly ConfigKey<string?> AwsRegion = ConfigKey.OptionalString("source.aws.region",
        "The region for the SASL mechanism AWS_MSK_IAM. The default is the region in the brokers' host names.");

    internal static readonly ConfigKey<string?> AwsAccessKey = ConfigKey.OptionalString("source.aws.access.key.id",
        "The access key for AWS_MSK_IAM. The default is the worker's AWS credential chain.");

    internal static readonly ConfigKey<string?> AwsSecretKey =
        ConfigKey.Password("source.aws.secret.access.key", "The secret of that access key.");

    /// <inheritdoc/>
    public override IReadOnlyList<string> ConfigPrefixes { get; } = ["source.", "target."];

    /// <summary>A link must outlast an outage of either cluster.</summary>
    public override RetryPolicy Retries(Config config) => RetryPolicy.Default with { MaxRetries = -1 };

    /// <inheritdoc/>
    public override async ValueTask<IReadOnlyList<ConfigException>> ValidateAsync(
        PluginContext context, CancellationToken cancellation)
    {
        if (context.ConnectorName.Length > 0 && !LinkName().IsMatch(context.ConnectorName))
            throw new ConfigException("name", "The name of a link may contain only letters, digits, '.', '_' and '-'.");
        var settings = new LinkSettings(context);
        await using var source = new AdminClient(settings.Source);
        await using var target = new AdminClient(settings.Target);
        string? problem;
        try
        {
            problem = await FindProblemAsync(settings, source, target, cancellation);
        }
        catch (KafkaException error)
        {
            problem = error.IsRetriable ? null : $"The link cannot use the target cluster: {error.Message}";
        }
        return problem is null ? [] : [new ConfigException(SourceServers.Name, problem)];
    }

    /// <inheritdoc/>
    public override ValueTask<IReadOnlyList<Config>> DivideAsync(
        PluginContext context, int maxTasks, CancellationToken cancellation) =>
        new([.. Enumerable.Repeat(new Config((TaskCount, maxTasks.ToString(CultureInfo.InvariantCulture))), maxTasks)]);

    /// <inheritdoc/>
    public override SourceTask CreateTask(SourceTaskContext context) => new LinkTask(context.Plugin);

    internal override async ValueTask<(IReadOnlyList<string> Steps, IReadOnlyList<string> Warnings)> DryRunAsync(
        PluginContext context, CancellationToken cancellation)
    {
        var settings = new LinkSettings(context);
        await using var source = new AdminClient(settings.Source);
        await using var target = new AdminClient(settings.Target);
        var survey = new LinkSurvey(settings, source, target);
        try
        {
            await survey.RunAsync(cancellation);
        }
        catch (KafkaException error)
        {
            return ([], [$"The dry run did not finish: {error.Message}"]);
        }
        var names = survey.Topics.Count == 0 ? "" : $": {Operations.Words.Names(survey.Topics)}";
        return ([$"The link would now copy {Operations.Words.Count(survey.Topics.Count, "topic")}{names}."],
            [.. Difference.Summarize(survey.Differences)]);
    }

    private static async Task<string?> FindProblemAsync(
        LinkSettings settings, AdminClient source, AdminClient target, CancellationToken cancellation)
    {
        await target.ListTopicsAsync(true, cancellation);
        if (!await new LinkAdmin(target).CanBeTargetAsync(cancellation))
            return LinkRules.TargetIsKafka;
        if (!settings.Config.Get(Validates))
            return null;
        try
        {
            await source.ListTopicsAsync(true, cancellation);
        }
        catch (KafkaException error)
        {
            // A link that has run before must accept changes during an outage.
            var isOutage = error.IsRetriable
                && (await LinkReports.ReadAsync(target, cancellation)).Keys.Any(key => key.Link == settings.Link);
            return isOutage ? null : $"The worker cannot connect to the source: {error.Message}";
        }
        return settings.ProblemOfSource(source.Cluster.Metadata, target.Cluster.Metadata);
    }

    [GeneratedRegex(@"\A[A-Za-z0-9._-]+\z")]
    private static partial Regex LinkName();
}
