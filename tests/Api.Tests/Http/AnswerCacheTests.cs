using Platform.Api.Http;
using Platform.Api.Http.Idempotency;

namespace Platform.Api.Tests.Http;

/// <summary>How long answers are kept for requests that come again, and how much memory they may take.</summary>
public sealed class AnswerCacheTests
{
    private const int AnswerBytes = 1_000;

    private readonly FakeClock _time = new();

    [Fact]
    public void An_answer_is_kept_for_its_lifetime_and_not_longer()
    {
        var answers = Answers(room: 2);
        Add(answers, "a");

        _time.Advance(AnswerCache.Lifetime - TimeSpan.FromSeconds(1));
        var before = IsKnown(answers, "a");
        _time.Advance(TimeSpan.FromSeconds(1));
        var after = IsKnown(answers, "a");

        Assert.Equal((true, false), (before, after));
    }

    [Fact]
    public void When_memory_is_full_the_oldest_answers_make_room_for_new_ones()
    {
        var answers = Answers(room: 2);
        Add(answers, "old");
        _time.Advance(AnswerCache.ShortestLifetime);
        Add(answers, "young");

        Add(answers, "new");

        Assert.Equal((true, true), (IsKnown(answers, "young"), IsKnown(answers, "new")));
    }

    [Fact]
    public void Answers_that_clients_may_still_ask_for_are_never_dropped_for_new_ones()
    {
        var answers = Answers(room: 1);
        Add(answers, "a");

        var refused = Assert.Throws<ProblemException>(() => Add(answers, "b"));

        Assert.Equal((429, true), (refused.Status, IsKnown(answers, "a")));
    }

    [Fact]
    public void Small_answers_do_not_run_out_at_a_thousand_requests_a_second()
    {
        var answers = new AnswerCache(_time, AnswerCache.DefaultMaxBytes);

        for (var second = 0; second < 300; second++)
        {
            for (var request = 0; request < 1_000; request++)
                Add(answers, $"{second}-{request}", bytes: 300);
            _time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.True(IsKnown(answers, "299-999"));
    }

    private AnswerCache Answers(int room) => new(_time, room * (AnswerBytes + AnswerCache.BytesOfEntry));

    private static void Add(AnswerCache answers, string id, int bytes = AnswerBytes) =>
        answers.Complete(answers.GetOrAdd(new CachedAnswer(id, "")), new Answer(200, null, new byte[bytes]), isKept: true);

    private static bool IsKnown(AnswerCache answers, string id)
    {
        var asked = new CachedAnswer(id, "");
        var known = answers.GetOrAdd(asked);
        if (known == asked)
            answers.Complete(asked, null, isKept: false);
        return known != asked;
    }
}
