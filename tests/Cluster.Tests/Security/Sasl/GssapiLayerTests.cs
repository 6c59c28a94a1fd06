using System.Text;
using Platform.Cluster.Security.Sasl;

namespace Platform.Cluster.Tests.Security.Sasl;

/// <summary>The bytes by which both sides of GSSAPI agree that Kerberos encrypts nothing.</summary>
public sealed class GssapiLayerTests
{
    [Fact]
    public void Nothing_but_the_login_is_offered() => Assert.Equal([1, 0, 0, 0], GssapiLayer.Offer.ToArray());

    [Theory]
    [InlineData("")]
    [InlineData("alice@HERE")]
    [InlineData("admin")]
    public void The_choice_of_no_layer_will_do_whomever_the_client_names(string authorizationId) =>
        Assert.Null(GssapiLayer.Problem([1, 0, 0, 0, .. Encoding.UTF8.GetBytes(authorizationId)]));

    [Theory]
    [InlineData(new byte[] { 2, 0, 255, 255 }, "SASL_SSL")]
    [InlineData(new byte[] { 4, 0, 255, 255 }, "SASL_SSL")]
    [InlineData(new byte[] { 5, 0, 255, 255 }, "SASL_SSL")]
    [InlineData(new byte[] { 1, 0, 0 }, "but has 3 bytes")]
    [InlineData(new byte[0], "but has 0 bytes")]
    public void Another_layer_or_half_a_choice_is_refused(byte[] choice, string reason) =>
        Assert.Contains(reason, GssapiLayer.Problem(choice), StringComparison.Ordinal);
}
