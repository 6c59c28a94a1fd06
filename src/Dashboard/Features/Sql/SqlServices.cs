using Microsoft.AspNetCore.Components.Server.Circuits;
using Microsoft.Extensions.DependencyInjection;
using Platform.Dashboard.Monitoring;

namespace Platform.Dashboard.Features.Sql;

/// <summary>Registers the services of the SQL pages.</summary>
internal static class SqlServices
{
    public static IServiceCollection AddSql(this IServiceCollection services) => services
        .AddSingleton<SqlConnection>().AddSingleton<SqlWatch>().AddScoped<SqlAccess>().AddScoped<SqlCommands>()
        .AddScoped<BrowserConnection>().AddScoped<CircuitHandler>(provider => provider.GetRequiredService<BrowserConnection>());
}
