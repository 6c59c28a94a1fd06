namespace Platform.Broker.Tests.Security.Authentication;

/// <summary>What a listener with GSSAPI makes of tokens that are none of Kerberos. Right ones need a KDC: tests/Compatibility has one.</summary>
[Requires(Need.Kerberos)]
public sealed class GssapiLoginTests : IAsyncLifetime
{
    private const string Kerberos = "sasl.enabled.mechanisms=GSSAPI\nlistener.name.client.gssapi.sasl.jaas.config=";
    private const string Module = "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true";
    private readonly ProtectedListener _listener = new($"{Kerberos}{Module};", usesTls: false, usesSasl: true);
    private WireClient _client = null!;

    public async Task InitializeAsync() => _client = new WireClient(await WireClient.ConnectAsync(_listener.Port));

    public async Task DisposeAsync()
    {
        _client.Dispose();
        await _listener.DisposeAsync();
    }

    [Theory]
    [InlineData("")]
    [InlineData("60")]
    [InlineData("6082FFFF06092A864886F71201020201006E82")]
    [InlineData("4E544C4D53535000010000000000000000000000")]
    public async Task Rubbish_is_refused_in_words_that_tell_nothing_of_this_machine(string token)
    {
        await _client.AskAsync(new SaslHandshakeRequest { Mechanism = "GSSAPI" }, 1);
        var login = await _client.AskAsync(new SaslAuthenticateRequest { AuthBytes = Convert.FromHexString(token) }, 2);

        Assert.Equal(ErrorCode.SaslAuthenticationFailed, login.ErrorCode);
        Assert.Equal("Authentication failed: the Kerberos ticket was rejected; see the broker's log for the reason", login.ErrorMessage);
        Assert.True(await _client.IsClosedAsync());
    }

    [Fact]
    public async Task Bare_rubbish_closes_the_connection()
    {
        await _client.AskAsync(new SaslHandshakeRequest { Mechanism = "GSSAPI" }, 0);
        await _client.SendFrameAsync([0x60, 1, 2, 3]);

        Assert.True(await _client.IsClosedAsync());
        Assert.Empty(_listener.Served);
    }

    [Theory]
    [InlineData($"{Module} keyTab=\"/no/such/keytab\";", "'/no/such/keytab'")]
    [InlineData("org.apache.kafka.common.security.plain.PlainLoginModule required;", "gssapi.sasl.jaas.config needs Krb5LoginModule")]
    [InlineData($"{Module};\nsasl.kerberos.principal.to.local.rules=alice", "'alice' must be DEFAULT or")]
    public void Settings_that_would_let_nobody_in_are_refused(string settings, string reason) => Assert.Contains(reason,
        Assert.Throws<FormatException>(() => new ProtectedListener($"{Kerberos}{settings}", usesTls: false, usesSasl: true)).Message, StringComparison.Ordinal);
}
