using Microsoft.Extensions.Logging;
using Platform.Broker.Quorum;
using Platform.Broker.Tests.Network;

namespace Platform.Broker.Tests.Quorum;

public sealed class UnreachableVotersTests
{
    [Fact]
    public void An_unreachable_voter_is_logged_once_a_minute_and_once_when_it_responds_again()
    {
        var log = new LogLines { MinLevel = LogLevel.Information };
        var time = new FakeClock();
        var voters = new UnreachableVoters(time, log);

        voters.OnResponse(2);
        for (var passedMs = 0; passedMs <= UnreachableVoters.WarningIntervalMs; passedMs += 100)
        {
            voters.OnFailure(2, "connection refused");
            time.Advance(100);
        }
        voters.OnResponse(2);
        voters.OnResponse(2);

        Assert.Equal(3, log.Lines.Count);
        Assert.StartsWith("Quorum: voter 2 is unreachable: connection refused", log.Lines.First(), StringComparison.Ordinal);
        Assert.Equal("Quorum: voter 2 is reachable again", log.Lines.Last());
    }
}
