using System.Text;
using Platform.Broker.Network;
using Platform.Broker.Tests.Network;

namespace Platform.Broker.Tests.Security.Authentication;

/// <summary>What a listener with SASL answers, byte by byte, to clients of every kind.</summary>
public sealed class SaslLoginTests : IAsyncLifetime
{
    private const string Users = """
        sasl.enabled.mechanisms=PLAIN
        listener.name.client.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="wonder" user_bob="builds";
        """;

    private readonly ProtectedListener _listener = new(Users, usesTls: false, usesSasl: true);
    private WireClient _client = null!;

    public async Task InitializeAsync() => _client = new WireClient(await WireClient.ConnectAsync(_listener.Port));

    public async Task DisposeAsync()
    {
        _client.Dispose();
        await _listener.DisposeAsync();
    }

    [Fact]
    public async Task Who_has_logged_in_is_served_under_that_name()
    {
        await ChooseAsync("PLAIN");
        var login = await SendTokenAsync("alice", "wonder");

        await _client.AskAsync(new HeartbeatRequest(), 4);

        Assert.Equal(ErrorCode.None, login.ErrorCode);
        Assert.Equal(["User:alice"], _listener.Served);
    }

    [Fact, Against(Attempt.RequestBeforeLogin)]
    public async Task Of_all_that_can_be_asked_nothing_is_served_before_a_login()
    {
        var requests = (from api in ApiKeys.All
                        where api.Key is not (ApiKey.ApiVersions or ApiKey.SaslHandshake or ApiKey.SaslAuthenticate)
                        from version in Enumerable.Range(0, api.HighestStableVersion + 1)
                        where version >= api.LowestVersion
                        select (Request: api.NewRequest(), Version: (short)version)).ToList();
        foreach (var (request, version) in requests)
        {
            using var stranger = new WireClient(await WireClient.ConnectAsync(_listener.Port));
            await stranger.SendAsync(request, version);
            Assert.True(await stranger.IsClosedAsync(), $"{request.ApiKey} v{version}");
        }
        Assert.Empty(_listener.Served);

        // It was for want of a login.
        await ChooseAsync("PLAIN");
        await SendTokenAsync("alice", "wonder");
        foreach (var (request, version) in requests)
        {
            await _client.SendAsync(request, version);
            await _client.ReadFrameAsync();
        }
        Assert.Equal(requests.Count, _listener.Served.Count);
    }

    [Theory, Against(Attempt.RequestBehindTheLogin)]
    [InlineData("wonder", true)]
    [InlineData("guess", false)]
    public async Task A_write_right_behind_the_last_token_runs_as_the_new_user_or_not_at_all(string password, bool isRight)
    {
        await ChooseAsync("PLAIN");
        await _client.SendAsync(Token("alice", password), 2);
        await _client.SendAsync(new ProduceRequest { Acks = 1 }, 9);

        var login = await _client.ReadAsync<SaslAuthenticateResponse>(ApiKey.SaslAuthenticate, 2);
        if (isRight)
            await _client.ReadAsync<ProduceResponse>(ApiKey.Produce, 9);
        else
            Assert.True(await _client.IsClosedAsync());

        Assert.Equal(isRight, login.ErrorCode == ErrorCode.None);
        Assert.Equal(isRight ? ["User:alice"] : [], _listener.Served);
    }

    [Fact]
    public async Task Behind_a_wrong_password_nothing_runs_and_the_client_reads_why()
    {
        await ChooseAsync("PLAIN");
        var login = await SendTokenAsync("alice", "guess");

        Assert.Equal(ErrorCode.SaslAuthenticationFailed, login.ErrorCode);
        Assert.Contains("wrong user or password", login.ErrorMessage, StringComparison.Ordinal);
        Assert.True(await _client.IsClosedAsync());
        Assert.Empty(_listener.Served);
    }

    [Fact, Against(Attempt.MechanismOfAnotherListener)]
    public async Task A_mechanism_that_only_other_listeners_have_is_refused_with_those_that_there_are_here()
    {
        var users = Users.Replace("=PLAIN", "=PLAIN,SCRAM-SHA-512", StringComparison.Ordinal);
        await using var listener = new ProtectedListener($"{users}\nlistener.name.client.sasl.enabled.mechanisms=PLAIN", usesTls: false, usesSasl: true);
        using var client = new WireClient(await WireClient.ConnectAsync(listener.Port));

        var answer = await client.AskAsync(new SaslHandshakeRequest { Mechanism = "SCRAM-SHA-512" }, 1);

        Assert.Equal(ErrorCode.UnsupportedSaslMechanism, answer.ErrorCode);
        Assert.Equal(["PLAIN"], answer.Mechanisms);
        Assert.True(await client.IsClosedAsync());
    }

    [Theory, Against(Attempt.OutdatedLogin)]
    [InlineData("wonder", true)]
    [InlineData("guess", false)]
    public async Task Old_clients_send_bare_tokens_and_are_checked_in_the_same_way(string password, bool isRight)
    {
        await _client.AskAsync(new SaslHandshakeRequest { Mechanism = "PLAIN" }, 0);
        await _client.SendFrameAsync(Encoding.UTF8.GetBytes($"\0alice\0{password}"));

        if (isRight)
        {
            Assert.Empty(await _client.ReadFrameAsync());
            await _client.AskAsync(new HeartbeatRequest(), 4);
        }
        else
        {
            Assert.True(await _client.IsClosedAsync());
        }
        Assert.Equal(isRight ? ["User:alice"] : [], _listener.Served);
    }

    [Fact]
    public async Task A_token_before_the_choice_of_a_mechanism_is_out_of_turn()
    {
        var answer = await SendTokenAsync("alice", "wonder");

        Assert.Equal(ErrorCode.IllegalSaslState, answer.ErrorCode);
        Assert.True(await _client.IsClosedAsync());
    }

    [Theory, Against(Attempt.ChangeOfUser)]
    [InlineData("alice", "wonder", ErrorCode.None)]
    [InlineData("bob", "builds", ErrorCode.SaslAuthenticationFailed)]
    public async Task A_connection_stays_with_the_user_who_opened_it(string user, string password, ErrorCode expected)
    {
        await ChooseAsync("PLAIN");
        await SendTokenAsync("alice", "wonder");

        await ChooseAsync("PLAIN");
        var again = await SendTokenAsync(user, password);

        Assert.Equal(expected, again.ErrorCode);
        Assert.Equal(expected != ErrorCode.None, expected != ErrorCode.None && await _client.IsClosedAsync());
    }

    // Only its length comes: whoever had made room for the token would now wait for it.
    [Theory, Against(Attempt.HugeLogin)]
    [InlineData(513 * 1024, true)]
    [InlineData(513 * 1024, false)]
    [InlineData(int.MaxValue, true)]
    [InlineData(int.MaxValue, false)]
    public async Task A_token_over_the_limit_closes_the_connection_before_it_is_there(int length, bool hasChosen)
    {
        using var stream = await WireClient.ConnectAsync(_listener.Port);
        using var client = new WireClient(stream);
        if (hasChosen)
            await client.AskAsync(new SaslHandshakeRequest { Mechanism = "PLAIN" }, 1);

        await stream.WriteAsync(new[] { (byte)(length >> 24), (byte)(length >> 16), (byte)(length >> 8), (byte)length });

        Assert.True(await client.IsClosedAsync());
    }

    [Fact, Against(Attempt.SilentClient)]
    public async Task A_client_that_does_not_log_in_is_given_up()
    {
        var time = new SweepClock();
        await using var listener = new ProtectedListener(Users, usesTls: false, usesSasl: true, clock: time);
        using var silent = new WireClient(await WireClient.ConnectAsync(listener.Port));
        await silent.AskAsync(new ApiVersionsRequest(), 0);

        var closed = silent.IsClosedAsync();
        while (!closed.IsCompleted)
            await time.SweepAfterAsync(new ConnectionLimits().MaxStallMs + 1);

        Assert.True(await closed);
    }

    [Fact, Against(Attempt.FloodOfPasswords)]
    public async Task While_hundreds_of_wrong_passwords_are_held_back_others_get_in_and_the_log_has_a_line_that_counts()
    {
        const int Guesses = 300;
        var time = new SweepClock { Held = new() };
        await using var listener = new ProtectedListener(Users, usesTls: false, usesSasl: true, clock: time);
        var guesses = Enumerable.Range(0, Guesses).Select(_ => LoginAsync(listener.Port, "guess")).ToList();
        await Eventually.TrueAsync(() => time.Held.Count >= Guesses);

        Assert.Equal(ErrorCode.None, await LoginAsync(listener.Port, "wonder"));
        Assert.Equal(["User:alice"], listener.Served);

        while (time.Held.TryDequeue(out var refuse))
            refuse();
        Assert.All(await Task.WhenAll(guesses), static answer => Assert.Equal(ErrorCode.SaslAuthenticationFailed, answer));
        await time.SweepAfterAsync(10_000);
        var told = listener.Log.Lines.Where(static line => line.Contains("wrong user or password", StringComparison.Ordinal)).ToList();
        Assert.Equal(2, told.Count);
        Assert.StartsWith($"Closed {Guesses - 1} more connections from 127.0.0.1 on CLIENT", told[1], StringComparison.Ordinal);
    }

    private static async Task<ErrorCode> LoginAsync(int port, string password)
    {
        using var client = new WireClient(await WireClient.ConnectAsync(port));
        await client.AskAsync(new SaslHandshakeRequest { Mechanism = "PLAIN" }, 1);
        var answer = await client.AskAsync(Token("alice", password), 2);
        if (answer.ErrorCode == ErrorCode.None)
            await client.AskAsync(new HeartbeatRequest(), 4);
        else
            Assert.True(await client.IsClosedAsync());
        return answer.ErrorCode;
    }

    private Task<SaslHandshakeResponse> ChooseAsync(string mechanism) =>
        _client.AskAsync(new SaslHandshakeRequest { Mechanism = mechanism }, 1);

    private Task<SaslAuthenticateResponse> SendTokenAsync(string user, string password) => _client.AskAsync(Token(user, password), 2);

    private static SaslAuthenticateRequest Token(string user, string password) =>
        new() { AuthBytes = Encoding.UTF8.GetBytes($"\0{user}\0{password}") };
}
