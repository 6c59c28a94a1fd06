using Platform.Dashboard.Auditing;
using Platform.Dashboard.Shared;

namespace Platform.Dashboard.Tests.Actions;

public sealed class SharedAnswerTests : IAsyncDisposable
{
    private readonly FakeClock _time = new();
    private readonly AdminClient _admin = new(new ClientOptions { BootstrapServers = "127.0.0.1:1" });
    private readonly ClusterCommands _commands;
    private readonly SharedAnswer<string> _answer;
    private string? _failure;
    private int _asked;

    public SharedAnswerTests()
    {
        _commands = new ClusterCommands(_admin, new Viewer(new()), new AuditTrail(new(), new AuditLog(new())), new());
        _answer = new SharedAnswer<string>(_time, TimeSpan.FromSeconds(5), "ask", (_, _) =>
        {
            _asked++;
            return _failure is null ? Task.FromResult($"answer {_asked}") : throw new KafkaException(ErrorCode.NetworkException, _failure);
        });
    }

    public ValueTask DisposeAsync() => _admin.DisposeAsync();

    [Fact]
    public async Task Many_who_look_cost_one_question_in_an_interval()
    {
        await _answer.LookAsync(_commands);
        await _answer.LookAsync(_commands);
        Assert.Equal("answer 1", _answer.Latest.Value);

        _time.Advance(TimeSpan.FromSeconds(5));
        await _answer.LookAsync(_commands);

        Assert.Equal("answer 2", _answer.Latest.Value);
    }

    [Fact]
    public async Task After_a_change_it_is_asked_at_once()
    {
        await _answer.LookAsync(_commands);
        _answer.Forget();
        await _answer.LookAsync(_commands);

        Assert.Equal(2, _asked);
    }

    [Fact]
    public async Task A_failure_leaves_the_old_answer_and_says_why_it_is_old()
    {
        await _answer.LookAsync(_commands);
        _failure = "broker 2 is away";
        _answer.Forget();
        await _answer.LookAsync(_commands);

        Assert.Equal("answer 1", _answer.Latest.Value);
        Assert.Contains("broker 2 is away", _answer.Latest.Error, StringComparison.Ordinal);
    }
}
