using Microsoft.Extensions.DependencyInjection;
using Platform.Client.Network;
using Platform.Dashboard.Records.Decoding;
using Platform.Dashboard.Records.Masking;
using Platform.Dashboard.Records.Reading;
using Platform.Dashboard.Records.Writing;
using Platform.Dashboard.Shared;
using Platform.Operations.Records;
using Platform.Serialization.Registry;

namespace Platform.Dashboard.Features.Messages;

/// <summary>What the message pages need.</summary>
internal static class MessageServices
{
    /// <exception cref="Platform.Dashboard.Records.InputException">A masking rule is none.</exception>
    public static IServiceCollection AddMessages(this IServiceCollection services, DashboardOptions options)
    {
        // Read at the start: a console that would show what it should hide must not run.
        MaskingRule[] masks = [.. options.Masking.Select(MaskingRule.Parse)];
        if (options.SchemaRegistry is not null)
            services.AddSingleton(_ => new SchemaCache(options.RegistryOptions()));
        services.AddSingleton(provider => new RecordDecoder(provider.GetService<SchemaCache>()));
        services.AddSingleton<IRecordSource>(provider =>
            new KafkaRecordSource(provider.GetRequiredService<KafkaCluster>(), provider.GetRequiredService<AdminClient>()));
        services.AddScoped(provider => new RecordScanner(
            new GuardedRecords(provider.GetRequiredService<IRecordSource>(), provider.GetRequiredService<Viewer>()),
            provider.GetRequiredService<RecordDecoder>(), masks, options.TimeProvider));
        services.AddScoped<MessageWriter>();
        return services.AddSingleton(provider => new RecordWriter(
            options.Client, new ContentEncoder(provider.GetService<SchemaCache>()), provider.GetRequiredService<IRecordSource>()));
    }
}
