using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy;
using Platform.Api.RestProxy.Idempotency;
using Platform.Api.RestProxy.Queues.Delivery;
using Platform.Api.RestProxy.Queues.Endpoints;
using Platform.Api.RestProxy.Queues.Import;
using Platform.Api.RestProxy.Queues.Storage;
using Platform.Api.RestProxy.Queues.Webhooks;
using Platform.Api.RestProxy.Reading;
using Platform.Api.RestProxy.V2.Consumers;
using Platform.Api.RestProxy.V2.Instances;
using Platform.Api.RestProxy.V3.Admin;
using Platform.Api.RestProxy.V3.Links;
using Platform.Api.RestProxy.V3.Records;
using Platform.Api.RestProxy.V3.Transactions;
using Platform.Api.SchemaRegistry.Access;
using Platform.Api.SchemaRegistry.Associations;
using Platform.Api.SchemaRegistry.Exporters;
using Platform.Api.SchemaRegistry.Keys;
using Platform.Api.SchemaRegistry.Leadership;
using Platform.Api.SchemaRegistry.Registration;
using Platform.Api.SchemaRegistry.Storage;
using Platform.Api.SchemaRegistry.Subjects;
using Platform.Api.Security;
using Platform.Api.Serialization;

namespace Platform.Api.Hosting;

/// <summary>
/// The objects that the endpoints share. What is scoped belongs to a caller (<see cref="CallerClients"/>), or in the outermost scope to this process:
/// that one is meant by what is single.
/// </summary>
internal static class ApiServices
{
    public static IServiceCollection AddApi(this IServiceCollection services, ApiOptions options) => services
        .AddScoped<IBodyLimits, TopicBodyLimits>()
        .AddScoped(scope => new RecordProducer(scope.GetRequiredService<Caller>().Options))
        .AddScoped(scope => new TransactionalProducers(scope.GetRequiredService<Caller>().Options))
        .AddScoped<SequenceSlots>()
        .AddScoped<FetchConnections>()
        .AddScoped<PageReaders>()
        .AddSingleton<RangeCache>()
        .AddSingleton<ProxyCipher>()
        .AddScoped<CallerLinks>()
        .AddScoped<HealthChecks>()
        .AddKeyedSingleton(RecordProducer.ForState, (_, _) => RecordProducer.CreateForState(options))
        .AddSingleton<IdempotencyLog>()
        .AddSingleton(new StreamLimits(options.Time, options.StreamingConnectionMaxDuration,
            options.StreamingConnectionMaxDurationGracePeriod)
        { MaxRecordBytes = options.MaxBodyBytes })
        .AddSingleton<InstanceLog>()
        .AddSingleton<InstanceSaver>()
        .AddSingleton<ConsumerInstances>()
        .AddSingleton<OwnerClient>()
        .AddSingleton<InstanceRouter>()
        .AddHostedService<ConsumerSweeper>()
        .AddSingleton<Readiness>()
        .AddSchemaRegistry()
        .AddQueues()
        .AddApiDocumentation();

    private static IServiceCollection AddQueues(this IServiceCollection services) => services
        .AddSingleton<QueueLog>()
        .AddSingleton<QueueMetrics>()
        .AddSingleton<DeadLetterTopics>()
        .AddSingleton<WebhookCreators>()
        .AddSingleton<WebhookKeys>()
        .AddScoped<QueueAccess>()
        .AddScoped<QueueMessages>()
        .AddScoped<DeletedBacklog>()
        .AddScoped<QueueReceivers>()
        .AddScoped<QueueGroups>()
        .AddScoped<QueueAdmin>()
        .AddScoped<QueueDescriber>()
        .AddHostedService<QueueSnapshots>()
        .AddHostedService<QueueImport>()
        .AddHostedService<WebhookRunner>();

    private static IServiceCollection AddSchemaRegistry(this IServiceCollection services) => services
        .AddSingleton<SchemaStore>()
        .AddSingleton<AssociationStore>()
        .AddSingleton<AssociationWriter>()
        .AddSingleton<AssociationBatch>()
        .AddSingleton<SchemaStoreReplay>()
        .AddSingleton<SchemaParser>()
        .AddSingleton<SchemaAnswers>()
        .AddSingleton<SchemaChangeFeed>()
        .AddSingleton<RegistryReader>()
        .AddSingleton<RegistryWriter>()
        .AddScoped<RegistryAccess>()
        .AddScoped<SchemaAccess>()
        .AddScoped<SchemaSerializer>()
        .AddSingleton<RegistryLeadership>()
        .AddSingleton<OwnAddress>()
        .AddSingleton<RegistryElection>()
        .AddSingleton<LeaderClient>()
        .AddSingleton<LeaderRouter>()
        .AddSingleton<LeaderForwarding>()
        .AddScoped<LeaderRegistration>()
        .AddHostedService(services => services.GetRequiredService<RegistryElection>())
        .AddSingleton<KeyStore>()
        .AddSingleton<KeyLog>()
        .AddSingleton<KeyWriter>()
        .AddSingleton<KeyManagement>()
        .AddSingleton<KeySharing>()
        .AddSingleton<ChangeIndex>()
        .AddSingleton<ExporterStore>()
        .AddSingleton<ExporterLog>()
        .AddSingleton<ExporterWriter>()
        .AddHostedService<ExporterRunner>()
        .AddSingleton<ISchemaLog, KafkaSchemaLog>()
        .AddHostedService(services => services.GetRequiredService<ISchemaLog>());
}
