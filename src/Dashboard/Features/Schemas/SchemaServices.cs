using Microsoft.Extensions.DependencyInjection;
using Platform.Dashboard.Records.Decoding;
using Platform.Serialization.Registry;

namespace Platform.Dashboard.Features.Schemas;

/// <summary>What the pages of schemas need.</summary>
internal static class SchemaServices
{
    public static IServiceCollection AddSchemas(this IServiceCollection services, DashboardOptions options) => services
        .AddSingleton(options.RegistryOptions() with { MaxRetries = 0 })
        .AddSingleton<SchemaRegistryClient>().AddSingleton<SubjectNames>().AddSingleton<SubjectLevels>().AddScoped<SchemaCommands>();
}
