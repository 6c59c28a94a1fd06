using Microsoft.Extensions.Logging.Abstractions;
using Platform.Client.Network;
using Platform.Client.Observability;
using Platform.Operations.Balancing;
using Platform.Operations.Diagnosis;
using Platform.Operations.Explanations;
using Platform.Operations.Explanations.Lag;
using Platform.Operations.Monitoring;

namespace Platform.Operations.Health;

/// <summary>Something that is wrong, and why.</summary>
/// <param name="Finding">What it is.</param>
/// <param name="Explanation">What causes it, and what does not; nothing where the finding says all.</param>
public sealed record Complaint(Finding Finding, Explanation Explanation);

/// <summary>What a look at a cluster has found.</summary>
/// <param name="Summary">One sentence about the whole.</param>
/// <param name="Complaints">What is wrong, the worst first.</param>
public sealed record Examination(string Summary, IReadOnlyList<Complaint> Complaints)
{
    /// <summary>The status that the dashboard's overview shows; null if only one group was examined.</summary>
    public HealthLevel? Status { get; init; }

    /// <summary>The balancer's next plan and its reasons for not acting, as sentences.</summary>
    public IReadOnlyList<string> Balancer { get; init; } = [];
}

/// <summary>Looks at a cluster for a while, and says what the console would: the same rules for those who have a terminal only.</summary>
public sealed class ClusterDoctor : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan UsualWatch = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LongestWatch = TimeSpan.FromSeconds(80);

    // The doctor is typically run against a struggling cluster, so it waits longer for a sample than the dashboard does.
    private static readonly TimeSpan SampleTimeout = TimeSpan.FromSeconds(20);
    private const int MaxFailedSamples = 3;

    private readonly MonitorOptions _options;
    private readonly KafkaCluster _cluster;
    private readonly AdminClient _admin;
    private readonly ClusterMonitor _monitor;

    /// <summary>Null if the connections belong to a running dashboard.</summary>
    private readonly ControllerClient? _controller;

    /// <summary>Null if the monitor belongs to a running dashboard, which supplies its other inputs.</summary>
    private readonly StoredHealth? _stored;

    /// <summary>Prepares a look at the cluster that the options name.</summary>
    public ClusterDoctor(MonitorOptions options)
    {
        _options = options;
        _cluster = new KafkaCluster(options.Client with { ClientId = "platform-doctor" });
        _admin = new AdminClient(_cluster);
        _controller = new ControllerClient(_admin);
        _stored = new StoredHealth(options, _admin);
        _monitor = new ClusterMonitor(new KafkaClusterSource(_admin, _controller), options,
            NullLogger<ClusterMonitor>.Instance, _stored.Mutes, _stored.Thresholds)
        {
            RoundTimeout = SampleTimeout,
        };
    }

    /// <summary>Looks at a cluster that is watched anyway.</summary>
    internal ClusterDoctor(MonitorOptions options, KafkaCluster cluster, AdminClient admin, ClusterMonitor monitor) =>
        (_options, _cluster, _admin, _monitor) = (options, cluster, admin, monitor);

    /// <summary>Watches, and tells what is wrong with the cluster.</summary>
    /// <param name="watch">How long: speeds are known after some seconds, and what stands still after a minute.</param>
    /// <param name="group">A group whose lag is explained in any case; null for those that need it.</param>
    /// <param name="cancellation">Gives up.</param>
    /// <exception cref="KafkaException">The cluster does not answer.</exception>
    public async Task<Examination> ExamineAsync(TimeSpan watch, string? group, CancellationToken cancellation)
    {
        await WatchAsync(watch, cancellation);
        return await ExamineWithBalancerAsync(group, cancellation);
    }

    /// <summary>Watches for ten seconds, and for up to 80 while it is unclear whether a group keeps up.</summary>
    /// <param name="group">A group whose lag is explained in any case; null for those that need it.</param>
    /// <param name="onLongerLook">Told when it will take longer.</param>
    /// <param name="cancellation">Gives up.</param>
    /// <exception cref="KafkaException">The cluster does not answer.</exception>
    public async Task<Examination> ExamineAsync(string? group, Action onLongerLook, CancellationToken cancellation)
    {
        var begin = _options.TimeProvider.GetTimestamp();
        await WatchAsync(UsualWatch, cancellation);
        for (var round = 0; _options.TimeProvider.GetElapsedTime(begin) < LongestWatch && await NeedsLongerLookAsync(group, cancellation); round++)
        {
            if (round == 0)
                onLongerLook();
            await WatchAsync(Interval, cancellation);
        }
        var examination = await ExamineWithBalancerAsync(group, cancellation);
        return group is null ? await WithUndecidedGroupsAsync(examination, cancellation) : examination;
    }

    /// <summary>Tells what is wrong by what was seen until now.</summary>
    internal Task<Examination> ExamineAsync(string? group, CancellationToken cancellation) =>
        ExamineAsync(group, histories: null, cancellation);

    private async Task<Examination> ExamineAsync(
        string? group, Dictionary<string, LagDetails>? histories, CancellationToken cancellation)
    {
        var snapshot = _monitor.Current.Snapshot ?? throw new KafkaException(ErrorCode.NetworkException, _monitor.Current.Verdict.Sentence);
        if (group is not null)
            return await ExamineAsync(snapshot, group, cancellation);
        var (brokers, stories) = await AskBrokersAsync(snapshot, cancellation);
        var complaints = new List<Complaint>();
        foreach (var (finding, _) in CausesFirst(_monitor.Current))
            complaints.Add(new Complaint(finding, finding.Question switch
            {
                null => Explanation.None,
                { Kind: Question.LagKind, Subject: var subject } => await ExplainLagAsync(snapshot, subject, cancellation),
                { Kind: Question.BalanceKind } => BrokerBalance.Explain(snapshot, brokers, stories),
                var copies => CopyHealth.Explain(snapshot, copies, brokers, stories),
            }));
        if (_stored?.Failure is { } failure)
            complaints.Add(new Complaint(failure, Explanation.None));
        histories ??= await new GroupHistories(_admin).ReadAsync(snapshot, cancellation);
        var verdict = _monitor.Current.Verdict;
        var notices = RebalanceNotices(snapshot, histories, complaints);
        return new Examination(verdict.Sentence, [.. complaints, .. notices]) { Status = verdict.Level };
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_controller is null)
            return;
        _stored?.Dispose();
        await _controller.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    private async Task<Examination> ExamineWithBalancerAsync(string? group, CancellationToken cancellation)
    {
        Dictionary<string, LagDetails>? histories = null;
        if (group is null)
        {
            await WatchUndecidedVotersAsync(cancellation);
            histories = await new GroupHistories(_admin).ReadAsync(_monitor.Current.Snapshot!, cancellation);
            await AddLagDetailsAsync(histories, cancellation);
        }
        var examination = await ExamineAsync(group, histories, cancellation);
        if (group is not null || _monitor.Current.Snapshot is not { Brokers.Count: > 1 })
            return examination;
        using var timeout = new CancellationTokenSource(SampleTimeout, _options.TimeProvider);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        try
        {
            var response = await _admin.DescribeBalancerAsync(either.Token);
            return response is null ? examination : examination with { Balancer = [.. Sentences(response.ToAdvice())] };
        }
        catch (Exception error) when (error is KafkaException || timeout.IsCancellationRequested)
        {
            return examination with { Balancer = [$"The balancer's plan is unknown: {error.Message}"] };
        }
    }

    // After an election, a dead voter looks like one that is starting. A short watch would call the cluster healthy.
    private async Task WatchUndecidedVotersAsync(CancellationToken cancellation)
    {
        var begin = _options.TimeProvider.GetTimestamp();
        while (_monitor.Current.Snapshot is { } snapshot && snapshot.Voters.Any(static voter => voter.IsUndecided)
            && _options.TimeProvider.GetElapsedTime(begin).TotalMilliseconds <= VoterState.DownAfterMs)
            await WatchAsync(Interval, cancellation);
    }

    private static IEnumerable<string> Sentences(BalancerAdvice advice)
    {
        foreach (var hold in advice.Holds)
            yield return hold.Message;
        if (advice.Goal == BalancerGoal.None)
            yield break;
        if (!advice.IsOnlyAdvice)
        {
            yield return $"The balancer will {advice.PlanInWords}.";
            yield break;
        }
        var mode = advice.Goal == BalancerGoal.Balance ? "balance" : "heal";
        yield return $"The balancer would {advice.PlanInWords}: {advice.Plan.Moves[0].Reason}. To allow that, run "
            + $"'platform configs alter --broker default --set platform.balancer.mode={mode}'.";
    }

    private async Task WatchAsync(TimeSpan watch, CancellationToken cancellation)
    {
        var begin = _options.TimeProvider.GetTimestamp();
        var failures = 0;
        while (true)
        {
            var isFirst = _monitor.Current.Snapshot is null;
            await SampleAsync(cancellation);
            // Most findings compare two samples, so a slow first sample must not use up the time.
            if (isFirst)
                begin = _options.TimeProvider.GetTimestamp();
            var trouble = _monitor.Current.Trouble;
            failures = trouble is null ? 0 : failures + 1;
            // A cluster that has never responded is reported at once: the address or the credentials are probably wrong.
            if (trouble is not null && (failures == MaxFailedSamples || _monitor.Current.Snapshot is null))
                throw new KafkaException(ErrorCode.NetworkException, trouble);
            if (trouble is null && _options.TimeProvider.GetElapsedTime(begin) >= watch)
                return;
            await Task.Delay(Interval, _options.TimeProvider, cancellation);
        }
    }

    private async Task SampleAsync(CancellationToken cancellation)
    {
        var isFirst = _monitor.Current.Snapshot is null;
        await _monitor.SampleAsync(cancellation);
        if (!isFirst || _stored is null || !_monitor.Current.IsLive)
            return;
        using var checks = _options.NewServiceChecks(_admin);
        _monitor.Services = await checks.CheckAsync(_monitor.Current.Snapshot, cancellation);
        await _stored.LoadIntoAsync(_monitor, cancellation);
        _monitor.HasDashboardAlerts =
            _stored.Failure is null && _monitor.Current.Snapshot?.Topic(_options.ConsoleTopic ?? "") is not null;
        _monitor.Reevaluate();
    }

    private async Task<Examination> ExamineAsync(ClusterSnapshot snapshot, string group, CancellationToken cancellation)
    {
        var state = snapshot.Group(group) ?? throw new KafkaException(ErrorCode.GroupIdNotFound, $"group {group} does not exist");
        var summary = state.Lag switch
        {
            null when state.IsOutOfRange => $"The lag of {group} is unknown.",
            null => $"The lag of {group} is unknown: it has no committed offset for some partitions, or their leaders do not respond.",
            0 => $"{group} has no lag.",
            { } lag => $"{group} lags behind by {Words.Count(lag, "record")}.",
        };
        var complaints = new List<Complaint>();
        if (state.IsOutOfRange)
            complaints.Add(new Complaint(OffsetOutOfRangeRule.FindingOf(state) with { Level = HealthLevel.Degraded }, Explanation.None));
        if (await ExplainLagAsync(snapshot, group, cancellation) is { Causes: [var cause, ..] } explanation)
            complaints.Add(new Complaint(new Finding(LaggingGroupsRule.Id, HealthLevel.Degraded, summary, cause.NextStep, ""), explanation));
        return new Examination(summary, complaints);
    }

    // The order of the overview, with each effect after its cause.
    private static IEnumerable<ActiveFinding> CausesFirst(ClusterView view)
    {
        var rank = view.FoldedFindings.Index()
            .ToDictionary(static one => one.Item.Finding.Key, static one => one.Index);
        int RankOf(Finding finding) =>
            rank.TryGetValue(finding.Key, out var own) ? own : rank.GetValueOrDefault(finding.CauseKey ?? "");
        return view.Findings.OrderBy(active => RankOf(active.Finding))
            .ThenBy(active => !rank.ContainsKey(active.Finding.Key));
    }

    // A few restarts can be deployments, so they change no verdict.
    private static IEnumerable<Complaint> RebalanceNotices(
        ClusterSnapshot snapshot, Dictionary<string, LagDetails> histories, List<Complaint> complaints)
    {
        var explained = ReportedGroups(complaints);
        foreach (var group in snapshot.Groups.Where(group => !explained.Contains(group.GroupId)))
        {
            var facts = GroupLag.Facts(snapshot, group, histories.GetValueOrDefault(group.GroupId));
            if (LagExplanation.OfInstability(facts) is not { Causes: [var cause, ..] } explanation)
                continue;
            var notice = UnstableGroupRule.About(group.GroupId, cause.NextStep) with { Level = HealthLevel.Healthy };
            yield return new Complaint(notice, explanation);
        }
    }

    private static HashSet<string> ReportedGroups(IEnumerable<Complaint> complaints) => [.. complaints
        .Select(static complaint => complaint.Finding)
        .Where(static finding => finding is { RuleId: LaggingGroupsRule.Id or UnstableGroupRule.Id, RaisesAlert: true })
        .Select(static finding => finding.Subject)];

    private static IEnumerable<string> UndecidedGroups(ClusterSnapshot snapshot) => snapshot.Groups
        .Where(group => LaggingGroupsRule.IsUndecided(group, snapshot.Limits)).Select(static group => group.GroupId);

    internal async Task<Examination> WithUndecidedGroupsAsync(Examination examination, CancellationToken cancellation)
    {
        var snapshot = _monitor.Current.Snapshot!;
        var undecided = UndecidedGroups(snapshot).Except(ReportedGroups(examination.Complaints)).ToList();
        if (undecided.Count == 0)
            return examination;
        var unknown = UncheckedRule.Undecided(undecided);
        // A throttled consumer may commit too rarely for a trend, but the brokers have measured its throttle time.
        var facts = await Task.WhenAll(undecided.Take(LaggingGroupsRule.MaxExplainedGroups)
            .Select(group => LagFactsAsync(snapshot, group, cancellation)));
        if (facts.OfType<LagFacts>().Select(MemberRules.Throttled).OfType<Cause>().FirstOrDefault() is { } throttle)
            unknown = unknown with { Summary = $"{unknown.Summary} {throttle.Answer}", NextStep = throttle.NextStep };
        var others = examination.Complaints.Where(complaint => complaint.Finding.Key != unknown.Key);
        examination = examination with { Complaints = [.. others, new(unknown, Explanation.None)] };
        return examination.Status == HealthLevel.Healthy
            ? examination with { Status = unknown.Level, Summary = unknown.Summary }
            : examination;
    }

    private async Task<bool> NeedsLongerLookAsync(string? group, CancellationToken cancellation)
    {
        if (_monitor.Current.Snapshot is not { } snapshot)
            return false;
        if (group is null)
            return UndecidedGroups(snapshot).Any() || LacksCause(snapshot);
        return await LagFactsAsync(snapshot, group, cancellation) is { } facts && LagExplanation.NeedsLongerLook(facts);
    }

    // Old lag is a finding at once, but it takes longer to see whether its consumers are slow or stalled.
    private bool LacksCause(ClusterSnapshot snapshot) => _monitor.Current.Findings
        .Where(static active => active.Finding is { RuleId: LaggingGroupsRule.Id, RaisesAlert: true })
        .Select(active => snapshot.Group(active.Finding.Subject)).OfType<GroupState>()
        .Take(LaggingGroupsRule.MaxExplainedGroups)
        .Any(group => group.MinLag > 0 && GroupLag.Explain(snapshot, group).Causes.Count == 0);

    // Without these details, the summary could name another cause than the dashboard does.
    private async Task AddLagDetailsAsync(Dictionary<string, LagDetails> histories, CancellationToken cancellation)
    {
        _monitor.LagDetails = histories;
        _monitor.Reevaluate();
        using var watch = new LagWatch(_monitor, new LagInquiry(_admin), _options);
        await watch.LookAsync(LaggingGroupsRule.MaxExplainedGroups, cancellation);
        _monitor.Reevaluate();
    }

    private async Task<Explanation> ExplainLagAsync(
        ClusterSnapshot snapshot, string group, CancellationToken cancellation)
    {
        if (snapshot.Group(group) is { } state && GroupOwners.Explain(snapshot, state) is { } byOwner)
            return byOwner;
        var facts = await LagFactsAsync(snapshot, group, cancellation);
        return facts is null ? Explanation.None : LagExplanation.Of(facts);
    }

    private async Task<LagFacts?> LagFactsAsync(ClusterSnapshot snapshot, string group, CancellationToken cancellation)
    {
        if (snapshot.Group(group) is not { } state)
            return null;
        var inquiry = new LagInquiry(_admin);
        return GroupLag.Facts(snapshot, state, await inquiry.AskAsync(snapshot, state, cancellation));
    }

    private async Task<(BrokerDetails Brokers, Stories Stories)> AskBrokersAsync(ClusterSnapshot snapshot, CancellationToken cancellation)
    {
        if (!_monitor.Current.Findings.Any(static active => active.Finding.Question is { Kind: not Question.LagKind }))
            return (BrokerDetails.None, new Stories([], snapshot.TakenAtMs));
        var details = await new BrokerInquiry(_admin).AskAsync(snapshot, cancellation);
        var told = await new ClusterEventReader(_admin).ReadAsync(cancellation);
        return (details, new Stories([.. told.Events.Reverse()], snapshot.TakenAtMs));
    }
}
