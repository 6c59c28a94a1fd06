using Platform.Api.SchemaRegistry.Exporters;
using Platform.Connect.Rest;

namespace Platform.Tests;

/// <summary>Connectors and schema exporters hide the same configs.</summary>
public sealed class SecretNameTests
{
    [Theory]
    [InlineData("ssl.key.pem", true)]
    [InlineData("x.api.key", true)]
    [InlineData("ssl.keystore.key", true)]
    [InlineData("s3.sse.customer.key", true)]
    [InlineData("aws.secret.access.key", true)]
    [InlineData("private.key.passphrase", true)]
    [InlineData("database.sslpassword", true)]
    [InlineData("sasl.jaas.config", true)]
    [InlineData("sasl.oauthbearer.config", true)]
    [InlineData("basic.auth.user.info", true)]
    [InlineData("bearer.auth.token", true)]
    [InlineData("http.headers.Authorization", true)]
    [InlineData("transforms.encrypt.secret", true)]
    [InlineData("transforms.maskPassword.fields", false)]
    [InlineData("transforms.outbox.table.field.event.key", false)]
    [InlineData("sasl.oauthbearer.token.endpoint.url", false)]
    [InlineData("oauth2.token.property", false)]
    [InlineData("http.authorization.type", false)]
    [InlineData("ssl.key.location", false)]
    [InlineData("key.converter", false)]
    public void A_name_is_secret_everywhere_or_nowhere(string name, bool isSecret)
    {
        var config = new Dictionary<string, string> { [name] = "example" };
        var expected = isSecret ? "[hidden]" : "example";

        Assert.Equal(expected, new SecretMask(new HashSet<string>()).Apply(config)[name]);
        Assert.Equal(expected, DestinationConfig.Masked(config)[name]);
    }
}
