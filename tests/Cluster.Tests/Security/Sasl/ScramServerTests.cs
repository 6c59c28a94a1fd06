using System.Security.Cryptography;
using System.Text;
using Platform.Cluster.Security;
using Platform.Cluster.Security.Sasl;

namespace Platform.Cluster.Tests.Security.Sasl;

/// <summary>Logins by SCRAM, token by token.</summary>
public sealed class ScramServerTests
{
    private const string ServerNonce = "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
    private static readonly byte[] Secret = Encoding.UTF8.GetBytes("of the cluster");

    [Fact]
    public void The_example_of_RFC_7677_gets_in()
    {
        var server = Server(ScramMechanism.Sha256, "user", "pencil", Convert.FromBase64String("W22ZaJ0SNY7soEsUEjb6gQ=="));

        var first = Step(server, "n,,n=user,r=rOprNGfwEbeRWgbNEkqO");
        var last = Step(server, $"c=biws,r=rOprNGfwEbeRWgbNEkqO{ServerNonce},p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=");

        Assert.Equal($"r=rOprNGfwEbeRWgbNEkqO{ServerNonce},s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096", Text(first));
        Assert.Equal((SaslState.Done, "user"), (last.State, last.Principal));
        Assert.Equal("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=", Text(last));
    }

    [Theory]
    [InlineData(ScramMechanism.Sha256, "alice", "secret", "n,,n=alice,r=abc", "biws")]
    [InlineData(ScramMechanism.Sha512, "a,b=c", "ü", "n,,n=a=2Cb=3Dc,r=abc", "biws")]
    [InlineData(ScramMechanism.Sha512, "alice", "secret", "n,a=alice,n=alice,r=abc", "bixhPWFsaWNlLA==")]
    [InlineData(ScramMechanism.Sha256, "alice", "secret", "n,,n=alice,r=with=\"and\\", "biws")]
    public void Names_passwords_and_nonces_may_hold_what_clients_send(
        ScramMechanism mechanism, string user, string password, string first, string header)
    {
        var last = Login(Server(mechanism, user, password), mechanism, password, first, header);

        Assert.Equal((SaslState.Done, user), (last.State, last.Principal));
    }

    [Fact]
    public void Librdkafka_gets_in_although_it_sends_its_nonce_twice() => Assert.Equal(SaslState.Done,
        Login(Server(ScramMechanism.Sha256, "alice", "secret"), ScramMechanism.Sha256, "secret", "n,,n=alice,r=abc", "biws", again: "abc").State);

    [Theory, Against(Attempt.ForgedProof)]
    [InlineData("c=biws,r=abc,p=", "the nonce in the final")]
    [InlineData("c=biws,r=abcdef,p=", "the nonce in the final")]
    [InlineData("c=eSws,r=NONCES,p=", "the header in the final")]
    [InlineData("c=?,r=NONCES,p=", "must be Base64")]
    public void The_last_token_repeats_the_header_and_both_nonces(string last, string reason)
    {
        var server = Server(ScramMechanism.Sha256, "alice", "secret");
        Step(server, "n,,n=alice,r=abc");

        var step = Step(server, last.Replace("NONCES", "abc" + ServerNonce, StringComparison.Ordinal) + Convert.ToBase64String(new byte[32]));

        Assert.Equal(SaslState.Failed, step.State);
        Assert.Contains(reason, step.Error);
    }

    [Fact, Against(Attempt.ForgedProof)]
    public void A_last_token_that_was_overheard_opens_nothing()
    {
        string first = "n,,n=alice,r=abc", overheard = "";
        var server = Server(ScramMechanism.Sha256, "alice", "secret");
        Login(server, ScramMechanism.Sha256, "secret", first, "biws", sent => overheard = sent);

        var next = Server(ScramMechanism.Sha256, "alice", "secret", nonce: "another");
        Step(next, first);

        Assert.Equal(SaslState.Failed, Step(next, overheard).State);
        Assert.Equal(SaslState.Failed, Step(server, overheard).State);
    }

    [Theory, Against(Attempt.ForgedProof)]
    [InlineData("p=tls-unique,,n=alice,r=abc", "channel binding")]
    [InlineData("y,,n=alice,r=abc", "channel binding")]
    [InlineData("n,a=bob,n=alice,r=abc", "impersonation is not supported")]
    [InlineData("n,,n=al=ice,r=abc", "= as =3D")]
    [InlineData("n,,n=alice", "a nonce")]
    [InlineData("n,,m=must,n=alice,r=abc", "lacks n=")]
    [InlineData("n,,n=,r=abc", "lacks n=")]
    [InlineData("", "n,,n=USER,r=NONCE")]
    public void A_first_token_that_breaks_the_rules_is_refused(string token, string reason)
    {
        var step = Step(Server(ScramMechanism.Sha256, "alice", "secret"), token);

        Assert.Equal(SaslState.Failed, step.State);
        Assert.Contains(reason, step.Error);
    }

    [Fact, Against(Attempt.SearchForUsers)]
    public void An_unknown_user_goes_the_same_way_as_one_with_a_wrong_password()
    {
        var server = Server(ScramMechanism.Sha512, "alice", "secret");
        var known = Login(server, ScramMechanism.Sha512, "wrong", "n,,n=alice,r=abc", "biws");
        var unknown = Login(Server(ScramMechanism.Sha512, "alice", "secret"), ScramMechanism.Sha512, "wrong", "n,,n=nobody,r=abc", "biws");

        Assert.Equal(known.ToString(), unknown.ToString());
        Assert.Equal((SaslState.Failed, SaslStep.WrongCredentials), (unknown.State, unknown.Error));
    }

    [Fact, Against(Attempt.SearchForUsers)]
    public void An_unknown_user_keeps_the_salt_and_others_have_others()
    {
        string Salt(string user, ScramMechanism mechanism = ScramMechanism.Sha256) =>
            Text(Step(Server(mechanism, "alice", "secret"), $"n,,n={user},r=abc")).Split(',')[1];

        Assert.Equal(Salt("nobody"), Salt("nobody"));
        Assert.Equal(4, new[] { Salt("nobody"), Salt("noone"), Salt("alice"), Salt("nobody", ScramMechanism.Sha512) }.Distinct().Count());
        Assert.Equal(Salt("alice").Length, Salt("nobody").Length);
    }

    [Fact]
    public void The_name_of_a_token_is_not_taken_for_a_user() => Assert.Equal(SaslStep.WrongCredentials,
        Login(Server(ScramMechanism.Sha256, "alice", "secret"), ScramMechanism.Sha256, "secret", "n,,n=alice,r=abc,tokenauth=true", "biws").Error);

    private static ScramServer Server(ScramMechanism mechanism, string user, string password, byte[]? salt = null, string nonce = ServerNonce)
    {
        salt ??= SHA256.HashData(Encoding.UTF8.GetBytes(user));
        var credential = ScramKeys.Credential(mechanism, salt, Salted(mechanism, password, salt), ScramKeys.MinIterations);
        return new ScramServer(mechanism, name => name == user ? credential : null, nonce, Secret);
    }

    /// <summary>What a client does: it takes the salt and the nonces from the server and proves that it has the password.</summary>
    private static SaslStep Login(
        ScramServer server, ScramMechanism mechanism, string password, string first, string header, Action<string>? sent = null, string again = "")
    {
        var challenge = Text(Step(server, first));
        var salt = Convert.FromBase64String(challenge.Split(",s=")[1].Split(',')[0]);
        var signed = $"c={header},r={again}{challenge.Split(",s=")[0][2..]}";
        var text = Encoding.UTF8.GetBytes($"{first[(first.IndexOf("n=", StringComparison.Ordinal))..]},{challenge},{signed}");
        var clientKey = ScramKeys.Sign(mechanism, Salted(mechanism, password, salt), "Client Key"u8);
        var storedKey = mechanism == ScramMechanism.Sha512 ? SHA512.HashData(clientKey) : SHA256.HashData(clientKey);
        var proof = clientKey.Zip(ScramKeys.Sign(mechanism, storedKey, text), (one, other) => (byte)(one ^ other)).ToArray();
        var last = $"{signed},p={Convert.ToBase64String(proof)}";
        sent?.Invoke(last);
        return Step(server, last);
    }

    private static byte[] Salted(ScramMechanism mechanism, string password, byte[] salt) => mechanism == ScramMechanism.Sha512
        ? Rfc2898DeriveBytes.Pbkdf2(password, salt, ScramKeys.MinIterations, HashAlgorithmName.SHA512, 64)
        : Rfc2898DeriveBytes.Pbkdf2(password, salt, ScramKeys.MinIterations, HashAlgorithmName.SHA256, 32);

    private static SaslStep Step(ScramServer server, string token) => server.Step(Encoding.UTF8.GetBytes(token));

    private static string Text(SaslStep step) => Encoding.UTF8.GetString(step.Reply);
}
