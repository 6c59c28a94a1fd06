namespace Platform.Chaos.Tests;

/// <summary>The short set of the fault campaign: real processes, killed, paused and cut off, and the control that the
/// checker sees a loss.</summary>
[Requires(Need.Root, Need.Nftables, Need.Python)]
public sealed class CampaignTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(6);

    [Fact]
    [Trait("Suite", "Slow")]
    public Task Nothing_is_lost_repeated_or_torn_while_nodes_die_pause_and_are_cut_off() => RunAsync("short", minutes: "0.4");

    [Fact]
    [Trait("Suite", "Slow")]
    public Task The_checker_sees_the_loss_of_acks_1_with_unclean_elections() => RunAsync("control-unclean", minutes: "0.05");

    [Fact, Requires(Need.Databases)]
    [Trait("Suite", "Long")]
    public Task A_pipeline_has_the_right_totals_or_fails_with_the_cause_after_each_action_of_an_operator() =>
        RunAsync("pipeline", minutes: "20", TimeSpan.FromMinutes(35));

    [Fact, Requires(Need.Databases, Need.MySql)]
    [Trait("Suite", "Long")]
    public Task Pipelines_with_default_configs_stay_exact_through_planned_operations() =>
        RunAsync(["pipeline", "20", "--graceful", "--seed", "1"], TimeSpan.FromMinutes(35));

    [Fact, Requires(Need.Databases)]
    [Trait("Suite", "Long")]
    public Task A_pipeline_has_the_right_totals_after_each_restore_of_a_backup_that_was_taken_under_load() =>
        RunAsync("pipeline-restore", minutes: "0", TimeSpan.FromMinutes(35));

    [Fact, Requires(Need.ApacheKafka)]
    [Trait("Suite", "Long")]
    public Task The_overview_the_alert_and_the_doctor_name_the_cause_of_each_incident_first() =>
        RunAsync(["drill"], TimeSpan.FromMinutes(20));

    [Fact, Requires(Need.ApacheKafka)]
    [Trait("Suite", "Long")]
    public Task Healthy_traffic_with_scale_outs_and_rolling_restarts_raises_no_alert() =>
        RunAsync(["healthy", "30"], TimeSpan.FromMinutes(38));

    [Fact, Requires(Need.ApacheKafka, Need.Kcat)]
    [Trait("Suite", "Long")]
    public Task A_link_copies_every_committed_record_with_its_offset_through_50_kills() =>
        RunAsync(["link", "50", "1"], TimeSpan.FromMinutes(35));

    [Fact]
    [Trait("Suite", "Long")]
    public Task A_year_of_operations_by_the_production_guide_loses_nothing_and_keeps_totals_exact() =>
        RunAsync(["year", "20"], TimeSpan.FromMinutes(38));

    // Five rounds in one test would exceed the long tier's hang timeout on a busy machine.
    [Theory, Requires(Need.Databases)]
    [InlineData("1"), InlineData("2"), InlineData("3"), InlineData("4"), InlineData("5")]
    [Trait("Suite", "Long")]
    public Task Every_service_keeps_its_guarantee_through_a_move_a_failover_and_a_restore(string seed) =>
        RunAsync(["sites", "1", seed], TimeSpan.FromMinutes(25));

    private static Task RunAsync(string scenario, string minutes, TimeSpan? limit = null) =>
        RunAsync([scenario, minutes, "--seed", "1"], limit ?? Limit);

    private static Task RunAsync(string[] arguments, TimeSpan limit) =>
        new TestCommand(Repository.PathOf("chaos.sh"), arguments)
        {
            Variables = ["CHAOS_NO_BUILD=1", $"CHAOS_CONFIGURATION={Artifacts.Configuration}"],
            Timeout = limit,
        }.SucceedAsync();
}
