using Platform.Broker.Network;

namespace Platform.Broker.Tests.Network;

/// <summary>What the log says of connections that are closed.</summary>
public sealed class ClosingLogTests
{
    private readonly LogLines _log = new();
    private readonly FakeClock _time = new();
    private readonly ClosingLog _closing;

    public ClosingLogTests() => _closing = new ClosingLog(_log, _time);

    [Fact]
    public void A_client_that_goes_on_trying_is_counted_and_others_are_told_of()
    {
        for (var i = 0; i < 100; i++)
            _closing.Tell("10.0.0.1", "CLIENT", "wrong user or password");
        _closing.Tell("10.0.0.2", "CLIENT", "wrong user or password");
        _closing.TellHeld();
        Assert.Equal(2, _log.Lines.Count);

        _time.Advance(10_000);
        _closing.TellHeld();

        Assert.Equal("Closed 99 more connections from 10.0.0.1 on CLIENT: wrong user or password", _log.Lines.Last());
        Assert.Equal(3, _log.Lines.Count);
    }

    [Fact]
    public void Reasons_that_a_client_makes_up_do_not_fill_the_log()
    {
        for (var i = 0; i < 10_000; i++)
            _closing.Tell("10.0.0.1", "CLIENT", $"mechanism {i}");

        Assert.Equal(100, _log.Lines.Count);
    }
}
