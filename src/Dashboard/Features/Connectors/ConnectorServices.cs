using Microsoft.Extensions.DependencyInjection;
using Platform.Dashboard.Monitoring;

namespace Platform.Dashboard.Features.Connectors;

/// <summary>Registers the services of the connector pages.</summary>
internal static class ConnectorServices
{
    public static IServiceCollection AddConnectors(this IServiceCollection services) => services
        .AddSingleton<ConnectConnection>().AddSingleton<ConnectorWatch>().AddSingleton<TraceAccess>().AddScoped<ConnectorCommands>();
}
