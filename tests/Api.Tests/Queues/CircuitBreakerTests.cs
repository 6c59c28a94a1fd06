using Platform.Api.RestProxy.Queues.Webhooks;

namespace Platform.Api.Tests.Queues;

public sealed class CircuitBreakerTests
{
    private readonly CircuitBreaker _breaker = new();

    [Fact]
    public void Failures_of_different_messages_are_an_outage()
    {
        Respond(500, "a", "a", "a", "b");
        Assert.True(_breaker.CountsAsAttempt(PushOutcome.Failed, 0));

        Respond(500, "c");

        Assert.True(_breaker.IsPaused);
        Assert.False(_breaker.CountsAsAttempt(PushOutcome.Failed, 0));
    }

    [Fact]
    public void Messages_that_fail_again_after_a_success_use_up_attempts_and_pause_nothing()
    {
        Respond(500, "a", "b", "c");
        Respond(200, "d");

        Respond(500, "a", "b", "c");

        Assert.True(_breaker.CountsAsAttempt(PushOutcome.Failed, _breaker.Successes));
    }

    [Fact]
    public void A_missing_response_counts_only_if_another_message_succeeds_after_it()
    {
        Respond(504, "a");
        Assert.False(_breaker.CountsAsAttempt(PushOutcome.NoResponse, 0));

        Respond(200, "b");

        Assert.True(_breaker.CountsAsAttempt(PushOutcome.NoResponse, 0));
    }

    [Fact]
    public void A_success_that_was_in_flight_does_not_end_a_Retry_After()
    {
        _breaker.Record("a", 1, new PushResult(PushOutcome.Busy, "busy", RetryAfterMs: 1_000), nowMs: 0);

        Respond(200, "b");

        Assert.True(_breaker.IsPaused);
    }

    private void Respond(int status, params string[] messages)
    {
        foreach (var message in messages)
            _breaker.Record(message, attempt: 1, new PushResult(PushResult.OutcomeOf(status), $"{status}"), nowMs: 0);
    }
}
