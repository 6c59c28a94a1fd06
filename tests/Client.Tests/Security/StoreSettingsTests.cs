using Platform.Client.Security;

namespace Platform.Client.Tests.Security;

/// <summary>What Kafka refuses about stores, in plain words.</summary>
public sealed class StoreSettingsTests
{
    [Theory]
    [InlineData("ssl.keystore.key=KEY", "must be set together")]
    [InlineData("ssl.keystore.certificate.chain=CHAIN", "must be set together")]
    [InlineData("ssl.keystore.key=KEY;ssl.keystore.certificate.chain=CHAIN;ssl.keystore.type=JKS", "set ssl.keystore.type=PEM, not JKS")]
    [InlineData("ssl.keystore.key=KEY;ssl.keystore.certificate.chain=CHAIN;ssl.keystore.location=/a", "is set both as text and by")]
    [InlineData("ssl.keystore.password=hush", "ssl.keystore.location is not")]
    [InlineData("ssl.keystore.type=PEM;ssl.keystore.location=/a;ssl.keystore.password=hush", "a PEM store has no password")]
    [InlineData("ssl.truststore.location=", "ssl.truststore.location is empty")]
    [InlineData("ssl.truststore.password=hush", "ssl.truststore.location is not")]
    [InlineData("ssl.truststore.certificates=CERT;ssl.truststore.location=/a", "is set both as text and by")]
    public void Settings_that_contradict_each_other_are_refused(string settings, string reason)
    {
        var message = Assert.Throws<FormatException>(() => (StoreSettings.OwnKey(Value(settings)), StoreSettings.Trusted(Value(settings)))).Message;

        Assert.Contains(reason, message);
        Assert.DoesNotContain("hush", message);
    }

    [Fact]
    public void Without_settings_there_is_no_store()
    {
        Assert.Null(StoreSettings.OwnKey(Value("")));
        Assert.Null(StoreSettings.Trusted(Value("")));
    }

    [Fact]
    public void A_missing_file_is_named_with_its_setting()
    {
        var message = Assert.Throws<FormatException>(StoreSettings.Trusted(Value("ssl.truststore.location=/no/such/file"))!.Read).Message;

        Assert.StartsWith("ssl.truststore (/no/such/file): ", message);
    }

    [Fact]
    public void A_keystore_directory_is_read_as_a_Kubernetes_TLS_Secret()
    {
        using var secret = new TemporaryDirectory();

        var store = StoreSettings.OwnKey(Value($"ssl.keystore.location={secret.Path}"))!;

        Assert.Equal([Path.Combine(secret.Path, "tls.crt"), Path.Combine(secret.Path, "tls.key")], store.Files);
    }

    private static Func<string, string?> Value(string settings)
    {
        var known = settings.Split(';', StringSplitOptions.RemoveEmptyEntries).Select(setting => setting.Split('=')).ToDictionary(s => s[0], s => s[1]);
        return known.GetValueOrDefault;
    }
}
