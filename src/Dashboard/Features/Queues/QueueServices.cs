using Microsoft.Extensions.DependencyInjection;

namespace Platform.Dashboard.Features.Queues;

/// <summary>Registers the services of the queue pages.</summary>
internal static class QueueServices
{
    public static IServiceCollection AddQueues(this IServiceCollection services) => services
        .AddSingleton<QueueConnection>().AddSingleton<QueueWatch>()
        .AddScoped<QueueAccess>().AddScoped<QueueCommands>().AddScoped<DeadLetterReader>();
}
