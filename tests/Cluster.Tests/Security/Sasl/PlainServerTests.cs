using System.Text;
using Platform.Cluster.Security.Sasl;

namespace Platform.Cluster.Tests.Security.Sasl;

/// <summary>Logins by PLAIN; a dot stands for the NUL between the parts of a token.</summary>
public sealed class PlainServerTests
{
    [Theory]
    [InlineData(".alice.secret", "alice")]
    [InlineData("alice.alice.secret", "alice")]
    [InlineData(".jürgen.grüße, ja=nein", "jürgen")]
    public void Who_knows_the_password_gets_in(string token, string principal)
    {
        var step = Login(token);

        Assert.Equal((SaslState.Done, principal, null, null), (step.State, step.Principal, step.EndsAtMs, step.Error));
        Assert.Empty(step.Reply);
    }

    [Fact, Against(Attempt.PasswordForSomebodyElse)]
    public void Nobody_gets_in_as_somebody_else() => Refused("bob.alice.secret", "impersonation is not supported");

    [Theory, Against(Attempt.MisshapenPassword)]
    [InlineData("alice.secret", "but has 2")]
    [InlineData(".alice.secret.", "but has 4")]
    [InlineData("..secret", "the user in the PLAIN token is empty")]
    [InlineData(".alice.", "the password in the PLAIN token is empty")]
    [InlineData(".nopassword.", "the password in the PLAIN token is empty")]
    [InlineData("", "but has 1")]
    public void A_token_has_three_parts_with_a_user_and_a_password(string token, string reason) => Refused(token, reason);

    [Theory]
    [InlineData(".alice.wrong")]
    [InlineData(".nobody.secret")]
    [InlineData("bob.alice.wrong")]
    [InlineData(".Alice.secret")]
    public void An_unknown_user_and_a_wrong_password_are_refused_in_the_same_words(string token) =>
        Refused(token, SaslStep.WrongCredentials);

    [Fact]
    public void Bytes_that_are_no_text_are_refused() => Assert.Contains("UTF-8", Server().Step([0, 0xC3, 0, 0x28]).Error);

    [Fact]
    public void Nothing_is_heard_after_the_first_token()
    {
        var server = Server();
        server.Step(Token(".alice.wrong"));

        Assert.Equal(SaslState.Failed, server.Step(Token(".alice.secret")).State);
    }

    private static void Refused(string token, string reason)
    {
        var step = Login(token);

        Assert.Equal((SaslState.Failed, null), (step.State, step.Principal));
        Assert.Contains(reason, step.Error);
        Assert.DoesNotContain("secret", step.ToString());
    }

    private static SaslStep Login(string token) => Server().Step(Token(token));

    private static byte[] Token(string text) => Encoding.UTF8.GetBytes(text.Replace('.', '\0'));

    private static PlainServer Server() => new(user => user switch
    {
        "alice" => "secret",
        "jürgen" => "grüße, ja=nein",
        "nopassword" => "",
        _ => null,
    });
}
