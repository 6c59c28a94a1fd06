using Platform.Broker.Replication;

namespace Platform.Broker.Tests.Replication;

public sealed class CpuLoadTests
{
    private readonly FakeClock _clock = new();
    private CpuTotals _totals;

    [Theory]
    [InlineData(49, 0.49, false)]
    [InlineData(50, 0, true)]
    [InlineData(5, 0.5, true)]
    public void The_CPUs_are_busy_if_half_of_the_machine_or_of_the_container_is_used(
        int machinePercent, double processShare, bool expected)
    {
        var load = new CpuLoad(_clock, () => _totals);

        _totals = new CpuTotals(machinePercent, 100, processShare * CpuLoad.SampleMs);
        _clock.Advance(CpuLoad.SampleMs);

        Assert.Equal(expected, load.IsBusy());
    }

    [Fact]
    public void Only_the_time_between_the_last_two_samples_counts()
    {
        var load = new CpuLoad(_clock, () => _totals);
        _totals = new CpuTotals(1000, 1000, 0);
        _clock.Advance(CpuLoad.SampleMs);
        Assert.True(load.IsBusy());

        _totals = new CpuTotals(1000, 1100, 0);
        Assert.True(load.IsBusy());
        _clock.Advance(CpuLoad.SampleMs);

        Assert.False(load.IsBusy());
    }

    [Fact]
    public void Waiting_for_a_disk_counts_as_idle_and_stolen_time_as_busy() =>
        Assert.Equal(new CpuTotals(21, 3021, 0), CpuTotals.Parse("cpu  1 2 3 1000 2000 4 5 6 70 80", 0));

    [Fact, Requires(Need.Linux)]
    public void The_totals_of_the_machine_are_read() => Assert.InRange(CpuTotals.Read().Busy, 1, CpuTotals.Read().All);
}
