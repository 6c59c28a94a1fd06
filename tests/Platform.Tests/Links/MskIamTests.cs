using System.Buffers.Text;
using System.Text;
using System.Web;
using Amazon.Runtime;
using Platform.Connectors.Links;

namespace Platform.Tests.Links;

public sealed class MskIamTests
{
    // The signatures are those of botocore 1.29.27's SigV4QueryAuth for the same made-up keys, region and time.
    [Theory]
    [InlineData(null, "1bb56c46c3385329e11943218201c579911975b2c4478c1a266557a8cdac6988")]
    [InlineData("made/up+token=", "ddae7922f4f646dad9f0337299111597ea4a71be8741f999c546255422cbb4f4")]
    public void A_token_is_the_url_that_botocore_signs(string? sessionToken, string signature)
    {
        var credentials = new ImmutableCredentials("MADEUPKEYID", "made-up/secret", sessionToken);

        var token = MskIam.Token(credentials, "eu-west-1", new DateTimeOffset(2026, 3, 4, 5, 6, 7, TimeSpan.Zero));

        var url = new Uri(Encoding.UTF8.GetString(Base64Url.DecodeFromChars(token)));
        var query = HttpUtility.ParseQueryString(url.Query);
        Assert.Equal("kafka.eu-west-1.amazonaws.com", url.Host);
        Assert.Equal(signature, query["X-Amz-Signature"]);
        Assert.Equal(sessionToken, query["X-Amz-Security-Token"]);
        Assert.DoesNotContain('=', token);
    }
}
