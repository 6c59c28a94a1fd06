using Microsoft.Extensions.DependencyInjection;

namespace Platform.Dashboard.Live;

/// <summary>Registers the services that record and store the history of the charts.</summary>
internal static class HistoryServices
{
    public static void AddHistory(this IServiceCollection services) => services.AddHostedService<DayKeeper>();
}
