using Microsoft.Extensions.Logging;
using Platform.Operations.Services;

namespace Platform.Operations.Copying;

/// <summary>Imports one item, unless an earlier attempt has. The import returns a sentence for the operator, or null.
/// </summary>
internal delegate Task ImportOnce(string item, Func<Task<string?>> import);

/// <summary>Imports the items of a handover. It must keep what the target has of its own.</summary>
internal delegate Task ServiceImport(Handover handover, ImportOnce once, CancellationToken cancellation);

/// <summary>Runs in each server of a service, and lets one of them import what a link has handed over.</summary>
/// <param name="service">The service.</param>
/// <param name="ownTopic">The name of the topic with this server's definitions.</param>
/// <param name="admin">The server's own client.</param>
/// <param name="logger">Receives the outcomes.</param>
internal sealed partial class HandoverWatch(LinkedService service, string ownTopic, AdminClient admin, ILogger logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);

    // Brokers log each denied request, and a cluster without links needs no ACL for handovers.
    private static readonly TimeSpan DeniedInterval = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan RenewalInterval = TimeSpan.FromMilliseconds(HandoverLog.ClaimMs / 4);

    private readonly HandoverLog _log = new(admin);
    private readonly string _server = Guid.NewGuid().ToString("N");

    /// <summary>The end offset of the log when it had no work for this server.</summary>
    private long _settledEnd;

    public TimeProvider Time { get; init; } = admin.Cluster.Options.TimeProvider;

    private long NowMs => Time.GetUtcNow().ToUnixTimeMilliseconds();

    public Task RunAsync(ServiceImport import, CancellationToken stopping) => WatchAsync(async status =>
    {
        if (!await TryClaimAsync(status, stopping))
            return;
        using var importing = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        var renewing = RenewClaimAsync(status.Handover.Id, importing);
        try
        {
            await ImportAsync(status, import, importing.Token);
        }
        catch (Exception) when (importing.IsCancellationRequested && !stopping.IsCancellationRequested)
        {
            // The claim is lost. The next round shows which server continues.
        }
        finally
        {
            await importing.CancelAsync();
            await Background.WhenEnded(renewing);
        }
    }, stopping);

    /// <summary>Calls an action in each round for each handover that this service has not imported.</summary>
    public async Task WatchAsync(Func<HandoverStatus, Task> onPending, CancellationToken stopping)
    {
        for (var wait = Interval; !stopping.IsCancellationRequested;)
        {
            try
            {
                await Task.Delay(wait, Time, stopping);
                wait = Interval;
                await CheckAsync(onPending, stopping);
            }
            catch (KafkaException error) when (error.Code == ErrorCode.TopicAuthorizationFailed)
            {
                wait = DeniedInterval;
            }
            catch (Exception error) when (error is KafkaException || stopping.IsCancellationRequested)
            {
                // The next round retries. The server's other clients report an unavailable cluster.
            }
        }
    }

    private async Task CheckAsync(Func<HandoverStatus, Task> onPending, CancellationToken cancellation)
    {
        var end = await _log.EndOffsetAsync(cancellation);
        if (end == _settledEnd)
            return;
        var isSettled = true;
        foreach (var status in (await _log.ReadAsync(cancellation)).Values)
        {
            if (status.IsDone || !await IsOwnAsync(status.Handover, cancellation))
                continue;
            isSettled = false;
            await onPending(status);
        }
        if (isSettled)
            _settledEnd = end;
    }

    private async Task<bool> IsOwnAsync(Handover handover, CancellationToken cancellation)
    {
        // Every service may write handovers, but only a link may write the topics with these prefixes.
        static bool IsCopyOf(TopicKind? kind, HandedCopy copy) =>
            kind is not null && copy.Topic.StartsWith(LinkedService.StandbyPrefix(kind), StringComparison.Ordinal);

        if (!IsCopyOf(service.Definitions, handover.Definitions)
            || !handover.Progress.All(copy => IsCopyOf(service.Progress, copy))
            || !(handover.Usage ?? []).All(copy => IsCopyOf(service.Usage, copy)))
            return false;
        var name = handover.Definitions.SourceTopic;
        if (name == ownTopic)
            return true;
        // The internal topics of a query have its service id in their names.
        if (service == LinkedService.Queries)
            return false;
        // If the target has a topic of that name, it belongs to other servers of this service.
        var topic = (await admin.DescribeTopicsAsync([name], cancellation))[0];
        return topic.Error is ErrorCode.UnknownTopicOrPartition or ErrorCode.TopicAuthorizationFailed;
    }

    private async Task<bool> TryClaimAsync(HandoverStatus status, CancellationToken cancellation)
    {
        if (status.Claim is { } held && held.Server != _server && NowMs < held.TimeMs + HandoverLog.ClaimMs)
            return false;
        // A retry must not append a claim in each round, nor start with one that expires before its renewal.
        if (status.Claim?.Server == _server && NowMs < status.Claim.TimeMs + RenewalInterval.TotalMilliseconds)
            return true;
        return await TryClaimAsync(status.Handover.Id, cancellation);
    }

    private async Task<bool> TryClaimAsync(string id, CancellationToken cancellation)
    {
        await _log.AppendAsync(new(id) { Claim = new(_server, NowMs) }, cancellation);
        var current = (await _log.ReadAsync(cancellation)).GetValueOrDefault(id);
        return current is { IsDone: false } && current.Claim?.Server == _server;
    }

    // One item can take longer than a claim lasts. The import ends as soon as a renewal fails, so that it does not
    // run beside that of another server.
    private async Task RenewClaimAsync(string id, CancellationTokenSource importing)
    {
        try
        {
            do
                await Task.Delay(RenewalInterval, Time, importing.Token);
            while (await TryClaimAsync(id, importing.Token).WaitAsync(RenewalInterval, Time, importing.Token));
        }
        finally
        {
            await importing.CancelAsync();
        }
    }

    private async Task ImportAsync(HandoverStatus status, ServiceImport import, CancellationToken cancellation)
    {
        var handover = status.Handover;
        var imported = status.Items.Select(item => item.Name).ToHashSet();
        try
        {
            await import(handover, OnceAsync, cancellation);
        }
        catch (Exception error) when (!cancellation.IsCancellationRequested)
        {
            if (error.Message == status.Problem)
                return;
            LogFailure(logger, service.Name, handover.Link, error.Message);
            await _log.AppendAsync(new(handover.Id) { Problem = error.Message }, cancellation);
            return;
        }
        await _log.AppendAsync(new(handover.Id) { IsDone = true }, cancellation);

        // An imported item is at work, and a second import would take it back to an earlier state.
        async Task OnceAsync(string item, Func<Task<string?>> importItem)
        {
            if (!imported.Add(item))
                return;
            cancellation.ThrowIfCancellationRequested();
            var note = await importItem();
            if (note is not null)
                LogNote(logger, handover.Link, note);
            var entry = new HandoverEntry(handover.Id) { Item = new(item, note), Claim = new(_server, NowMs) };
            await _log.AppendAsync(entry, CancellationToken.None);
        }
    }

    [LoggerMessage(LogLevel.Warning, "The {Service} of {Link} cannot be imported; retrying: {Cause}")]
    private static partial void LogFailure(ILogger logger, string service, string link, string cause);

    [LoggerMessage(LogLevel.Information, "Import from {Link}: {Note}")]
    private static partial void LogNote(ILogger logger, string link, string note);
}
