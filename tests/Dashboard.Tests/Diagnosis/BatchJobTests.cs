using Platform.Operations.Diagnosis;
using static Platform.Protocol.RebalanceCauseKind;

namespace Platform.Dashboard.Tests.Diagnosis;

/// <summary>An undeclared batch job stays healthy when the job or its observer is slow.</summary>
public sealed class BatchJobTests : WatchedGroup
{
    [Fact]
    public async Task A_gap_between_samples_does_not_count_as_idle_time_of_the_job()
    {
        await RunAsync(seconds: 5, pause: 0);

        Skip(seconds: 30);
        await RunAsync(seconds: 0, pause: 200);

        Assert.Empty(Problems);
    }

    [Fact]
    public async Task Samples_without_a_response_do_not_count_as_idle_time_of_the_job()
    {
        await RunAsync(seconds: 5, pause: 0);

        Orders.Unanswered.Add("billing");
        await RunAsync(seconds: 30, pause: 0);
        Orders.Unanswered.Clear();
        await RunAsync(seconds: 0, pause: 200);

        Assert.Equal(HealthLevel.Healthy, Verdict.Level);
    }

    [Theory]
    [InlineData(2, 40, HealthLevel.Healthy)]
    [InlineData(1, 40, HealthLevel.Degraded)]
    [InlineData(2, 130, HealthLevel.Degraded)]
    public async Task After_two_short_runs_a_job_may_exit_late_unless_it_stays_like_a_service(
        int shortRuns, int lastRunSeconds, HealthLevel level)
    {
        for (var run = 0; run < shortRuns; run++)
            await RunAsync(seconds: 5, pause: 100);

        await RunAsync(lastRunSeconds, pause: 100);

        Assert.Equal(level, Verdict.Level);
    }

    [Fact]
    public async Task A_known_job_that_exits_without_progress_raises_an_alert()
    {
        await RunAsync(seconds: 5, pause: 100);
        await RunAsync(seconds: 5, pause: 100);
        var committed = Billing.Partitions[0].Committed!.Value;

        await WatchAsync(seconds: 5, _ => Flow(members: 1, committed));
        await RunAsync(seconds: 0, pause: 100);

        Assert.Equal(HealthLevel.Degraded, Verdict.Level);
    }

    [Theory]
    [InlineData(25, HealthLevel.Healthy)]
    [InlineData(100, HealthLevel.Degraded)]
    public async Task The_offsets_need_not_show_a_run_that_ended_after_they_were_read(int lagSeconds, HealthLevel level)
    {
        Skip(seconds: 600);
        await WatchAsync(seconds: 1, second => Flow(members: 0, committed: (second - lagSeconds) * Rate));

        History([.. Runs(period: 25, seconds: 5), ("latest", Joined, 0), ("latest", Left, -5)]);

        Assert.Equal(level, Verdict.Level);
    }
}
