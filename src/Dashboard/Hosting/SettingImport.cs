using System.Text;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Platform.Client.Admin;
using Platform.Client.Producing;
using Platform.Operations;
using Platform.Operations.Copying;
using Platform.Operations.Monitoring;
using Platform.Operations.Services;

namespace Platform.Dashboard.Hosting;

/// <summary>Adds the settings of another cluster's dashboard, except for subjects that have their own here.</summary>
internal sealed class SettingImport(MonitorOptions options, AdminClient admin, ILogger<SettingImport> logger)
    : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (options.ConsoleTopic is { } topic)
        {
            await new HandoverWatch(LinkedService.Dashboard, topic, admin, logger).RunAsync(
                (handover, once, token) => once("", () => ImportAsync(topic, handover, token)), stoppingToken);
        }
    }

    private static string KeyOf(ReadOnlyMemory<byte>? key) => Encoding.UTF8.GetString(key.GetValueOrDefault().Span);

    private async Task<string?> ImportAsync(string topic, Handover handover, CancellationToken cancellation)
    {
        var settings = new Dictionary<string, byte[]?>();
        await foreach (var record in handover.Definitions.ReadAsync(options.Client, cancellation))
        {
            if (KeyOf(record.Key) is var key && LinkedService.Dashboard.Moves(TopicKinds.Dashboard, key))
                settings[key] = record.Value?.ToArray();
        }
        var own = new Dictionary<string, bool>();
        await new StateTopic(TopicKinds.Dashboard, admin, topic)
            .ReadToEndAsync(record => own[KeyOf(record.Key)] = record.Value is not null, cancellation);
        var missing = settings.Where(one => one.Value is not null && !own.GetValueOrDefault(one.Key)).ToList();
        await using var producer = StateTopic.CreateProducer(ProducerOptions.From(options.Client));
        await Task.WhenAll(missing.Select(one => producer.SendAsync(
            new ProducerRecord(topic, one.Value, Encoding.UTF8.GetBytes(one.Key)) { Partition = 0 },
            cancellation).AsTask()));
        return missing.Count == 0 ? null : $"The dashboard has added {Words.Count(missing.Count, "setting")}.";
    }
}
