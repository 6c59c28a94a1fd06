using Microsoft.Extensions.Hosting;
using Platform.Operations.Health;
using Platform.Operations.Monitoring;

namespace Platform.Dashboard.Live;

/// <summary>Keeps the charts of the last day in the console's topic: one record for each minute of the day, so that it never grows.</summary>
internal sealed class DayKeeper(ClusterMonitor monitor, ConsoleTopic topic) : IHostedService
{
    private const string Kind = "minute";

    public Task StartAsync(CancellationToken cancellationToken)
    {
        topic.Read<MinutePoint>(Kind, (_, minute) => Take(minute));
        monitor.MinuteEnded += Keep;
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        monitor.MinuteEnded -= Keep;
        return Task.CompletedTask;
    }

    private void Keep(MinutePoint minute) =>
        topic.Keep(Kind, (minute.AtMs / 60_000 % DayHistory.Minutes).ToString(CultureInfo.InvariantCulture), minute);

    private void Take(MinutePoint? minute)
    {
        if (minute is not null && monitor.NowMs - minute.AtMs < DayHistory.Minutes * 60_000L)
            monitor.History.Add(minute);
    }
}
