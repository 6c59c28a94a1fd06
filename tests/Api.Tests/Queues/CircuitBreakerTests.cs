using Platform.Api.RestProxy.Queues.Webhooks;

namespace Platform.Api.Tests.Queues;

public sealed class CircuitBreakerTests
{
    private readonly CircuitBreaker _breaker = new();

    [Fact]
    public void An_outage_costs_no_attempts_even_with_too_few_messages_to_pause()
    {
        Assert.DoesNotContain(true, Respond(500, "a", "a", "a", "b"));
        Assert.Equal((false, "500"), (_breaker.IsPaused, _breaker.OutageError));

        Assert.Equal([false], Respond(500, "c"));

        Assert.True(_breaker.IsPaused);
    }

    [Fact]
    public void Messages_that_fail_again_after_a_success_use_up_attempts_and_pause_nothing()
    {
        Respond(500, "a", "b", "c");
        Respond(200, "d");

        Assert.DoesNotContain(false, Respond(500, "a", "b", "c", "a"));
    }

    [Fact]
    public void A_missing_response_counts_only_after_a_success_since_the_previous_one()
    {
        Assert.Equal([false], Respond(504, "a"));
        Respond(200, "b");

        Assert.Equal([true, false], Respond(504, "a", "a"));
    }

    [Fact]
    public void A_success_that_was_in_flight_does_not_end_a_Retry_After()
    {
        _breaker.Record(new("a", 1, 0), new PushResult(PushOutcome.Busy, "busy", RetryAfterMs: 1_000), nowMs: 0);

        Respond(200, "b");

        Assert.True(_breaker.IsPaused);
    }

    [Fact]
    public void A_message_that_crashes_the_endpoint_uses_attempts_although_an_outage_follows()
    {
        Respond(502, "a");
        Respond(200, "b");

        var crash = new PushRequest("a", Attempt: 1, _breaker.Successes);
        _breaker.Record(crash, new PushResult(PushOutcome.NoResponse), nowMs: 0);
        _breaker.Record(crash with { MessageId = "c" }, new PushResult(PushOutcome.Unreachable), nowMs: 0);

        Assert.True(_breaker.IsPaused);
        Assert.True(_breaker.CountsAsAttempt(crash, PushOutcome.NoResponse));
        Assert.Equal((2, 0), (_breaker.SilencesOf("a"), _breaker.SilencesOf("c")));
    }

    [Fact]
    public void A_message_that_is_always_too_much_uses_attempts_in_the_end()
    {
        var counted = Enumerable.Range(0, CircuitBreaker.FreeBusyResponses + 1).Select(round =>
        {
            Respond(200, $"good-{round}");
            return Respond(503, "a")[0];
        });

        Assert.Equal(CircuitBreaker.FreeBusyResponses, counted.ToList().IndexOf(true));
    }

    [Fact]
    public void Only_three_rate_limits_in_a_row_pause_the_webhook_and_its_concurrency_then_doubles_each_second()
    {
        var limited = new PushResult(PushOutcome.Busy, "429") { IsRateLimited = true };
        foreach (var _ in Enumerable.Range(0, 5))
        {
            _breaker.Record(new("a", 1, 0), limited, nowMs: 0);
            Respond(200, "b");
        }
        Assert.Equal((false, double.PositiveInfinity), (_breaker.IsPaused, _breaker.ConcurrencyAt(0)));

        foreach (var _ in Enumerable.Range(0, 3))
            _breaker.Record(new("a", 1, 0), limited, nowMs: 0);

        Assert.Equal((true, 1_000), (_breaker.IsPaused, _breaker.RetryAfterMs));
        Assert.Equal((1, 8), (_breaker.ConcurrencyAt(1_500), _breaker.ConcurrencyAt(4_000)));
    }

    // Returns whether each response uses up an attempt.
    private bool[] Respond(int status, params string[] messages) => Array.ConvertAll(messages, message =>
    {
        var request = new PushRequest(message, Attempt: 1, _breaker.Successes);
        _breaker.Record(request, new PushResult(PushResult.OutcomeOf(status), $"{status}"), nowMs: 0);
        return _breaker.CountsAsAttempt(request, PushResult.OutcomeOf(status));
    });
}
