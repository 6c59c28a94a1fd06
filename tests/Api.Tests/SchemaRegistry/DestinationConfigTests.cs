using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Platform.Api.SchemaRegistry.Exporters;
using Platform.Serialization.Registry;

namespace Platform.Api.Tests.SchemaRegistry;

/// <summary>How an exporter logs in elsewhere, and what of it is shown.</summary>
public sealed class DestinationConfigTests
{
    private static Dictionary<string, string> Config(string url, params (string Name, string Value)[] more) =>
        new(more.Select(one => KeyValuePair.Create(one.Name, one.Value))) { [DestinationConfig.Url] = url };

    [Fact]
    public void Secrets_are_hidden_and_stay_when_they_come_back_as_they_were_shown()
    {
        var config = Config("http://me:letmein@a:8081,http://b", (DestinationConfig.UserInfo, "me:letmein"), ("other", "shown"));

        var shown = DestinationConfig.Masked(config);
        var kept = DestinationConfig.WithSecretsOf(config, shown);
        shown[DestinationConfig.UserInfo] = "me:new";
        var changed = DestinationConfig.WithSecretsOf(config, shown);

        Assert.Equal(("http://[hidden]@a:8081,http://b", "shown"), (shown[DestinationConfig.Url], shown["other"]));
        Assert.DoesNotContain("letmein", string.Concat(DestinationConfig.Masked(config).Values), StringComparison.Ordinal);
        Assert.Equal(config.OrderBy(one => one.Key, StringComparer.Ordinal), kept);
        Assert.Equal("me:new", changed[DestinationConfig.UserInfo]);
    }

    [Fact]
    public void Secrets_are_not_sent_to_another_address_by_whoever_was_not_shown_them()
    {
        var config = Config("http://a", (DestinationConfig.UserInfo, "me:letmein"));
        var moved = DestinationConfig.Masked(config);
        moved[DestinationConfig.Url] = "http://thief";

        var merged = DestinationConfig.WithSecretsOf(config, moved);

        Assert.DoesNotContain("me:letmein", merged.Values);
        Assert.Contains("must be provided again", DestinationConfig.Problem(merged), StringComparison.Ordinal);
    }

    [Fact]
    public void A_user_a_token_and_a_user_in_the_address_log_in()
    {
        static string? Header(Dictionary<string, string> config)
        {
            var options = DestinationConfig.ClientOptions(config);
            using var http = new RegistryHttp(options);
            return http.AuthorizationFor(options.Urls[0])?.ToString();
        }

        Assert.Null(Header(Config("http://a")));
        Assert.Equal("Basic bWU6cEB3", Header(Config("http://a", (DestinationConfig.UserInfo, "me:p@w"))));
        Assert.Equal("Basic bWU6cEB3", Header(Config("http://me:p%40w@a")));
        Assert.Equal("Bearer t", Header(Config("http://a", ("bearer.auth.token", "t"))));
    }

    [Fact]
    public void Certificates_are_taken_as_text_only()
    {
        using var key = ECDsa.Create();
        using var root = new CertificateRequest("CN=root", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1));
        var trusting = Config("https://a", (DestinationConfig.TrustedCertificates, root.ExportCertificatePem()));

        Assert.Null(DestinationConfig.Problem(trusting));
        Assert.Equal([root], DestinationConfig.Tls(trusting).CertificateChainPolicy!.CustomTrustStore);
        Assert.NotNull(DestinationConfig.Problem(Config("https://a", (DestinationConfig.TrustedCertificates, "no certificate"))));
        Assert.NotNull(DestinationConfig.Problem(Config("https://a", ("schema.registry.ssl.truststore.location", "/etc/passwd"))));
    }
}
