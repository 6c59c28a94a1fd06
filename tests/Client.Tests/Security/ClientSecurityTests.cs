namespace Platform.Client.Tests.Security;

/// <summary>Files of clients as people have them.</summary>
public sealed class ClientSecurityTests
{
    private const string Jaas = "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"alice\" password=\"hush\";";

    private const string Krb5 = "com.sun.security.auth.module.Krb5LoginModule required";

    [Theory]
    [InlineData("", "PLAINTEXT")]
    [InlineData("security.protocol=ssl", "SSL")]
    [InlineData("security.protocol=SSL \nssl.endpoint.identification.algorithm=Https \nenable.ssl.certificate.verification=True", "SSL")]
    [InlineData($"security.protocol=SASL_SSL\nsasl.mechanism=SCRAM-SHA-512\nsasl.jaas.config={Jaas}",
        "SASL_SSL, SCRAM-SHA-512 as alice")]
    [InlineData("security.protocol=sasl_plaintext\nsasl.mechanisms=PLAIN\nsasl.username=alice\nsasl.password=hush",
        "SASL_PLAINTEXT, PLAIN as alice")]
    public void Names_of_Kafka_and_librdkafka_do(string properties, string text)
    {
        var security = Read(Encoding.UTF8.GetBytes(properties));

        Assert.Equal(text, security.ToString());
        Assert.Empty(security.Warnings);
    }

    [Theory, Requires(Need.Kerberos)]
    [InlineData($"security.protocol=SASL_SSL\nsasl.kerberos.service.name=kafka\nsasl.jaas.config={Krb5} useTicketCache=true;",
        "SASL_SSL, GSSAPI as the owner of the ticket cache")]
    [InlineData($"security.protocol=SASL_SSL\nsasl.jaas.config={Krb5} serviceName=kafka ticketCache=\"/tmp/alices\";",
        "SASL_SSL, GSSAPI as the owner of the ticket cache /tmp/alices")]
    [InlineData($"security.protocol=SASL_SSL\nsasl.mechanism=GSSAPI\nsasl.kerberos.service.name=kafka\nsasl.jaas.config={Krb5} useKeyTab=true "
        + "storeKey=true keyTab=\"/etc/alice.keytab\" principal=\"alice@HERE\";", "SASL_SSL, GSSAPI as alice@HERE")]
    [InlineData("security.protocol=SASL_SSL\nsasl.mechanisms=GSSAPI\nsasl.kerberos.service.name=kafka\nsasl.kerberos.keytab=/etc/alice.keytab\n"
        + "sasl.kerberos.principal=alice@HERE", "SASL_SSL, GSSAPI as alice@HERE")]
    public void Kerberos_configs_of_Kafka_and_librdkafka_are_read(string properties, string text) =>
        Names_of_Kafka_and_librdkafka_do(properties, text);

    [Theory, Requires(Need.Kerberos)]
    [InlineData($"security.protocol=SASL_SSL\nsasl.jaas.config={Krb5} serviceName=kafka useKeyTab=true principal=alice;", "keyTab=")]
    [InlineData($"security.protocol=SASL_SSL\nsasl.jaas.config={Krb5} serviceName=kafka keyTab=alices;", "requires useKeyTab=true")]
    public void Incomplete_keytab_options_are_rejected(string properties, string reason) =>
        What_is_wrong_is_named_with_the_file(properties, reason);

    [Fact]
    public void A_file_works_however_it_was_saved()
    {
        var text = $"security.protocol=SASL_PLAINTEXT\r\nsasl.mechanism=SCRAM-SHA-256\r\nsasl.jaas.config={Jaas.Replace("alice", "Jörg")}\r\n";
        Encoding[] encodings = [Encoding.UTF8, new UTF8Encoding(false), Encoding.Latin1, Encoding.Unicode, Encoding.BigEndianUnicode];

        Assert.All(encodings, encoding => Assert.Contains("as Jörg", Read([.. encoding.GetPreamble(), .. encoding.GetBytes(text)]).ToString()));
    }

    [Theory]
    [InlineData("security.protocol=\"SSL\"", "SASL_PLAINTEXT or SASL_SSL, not \"SSL\"")]
    [InlineData("security.protocol=SASL_SSL", "defaults to GSSAPI")]
    [InlineData($"security.protocol=SASL_SSL\nsasl.jaas.config={Jaas}", "defaults to GSSAPI")]
    [InlineData($"security.protocol=SASL_SSL\nsasl.mechanism=GSSAPI\nsasl.kerberos.service.name=kafka\nsasl.jaas.config={Jaas}",
        "does not match sasl.mechanism")]
    [InlineData($"security.protocol=SASL_SSL\nsasl.jaas.config={Krb5} useTicketCache=true;", "GSSAPI needs sasl.kerberos.service.name")]
    [InlineData("security.protocol=SASL_SSL\nsasl.mechanism=DIGEST-MD5", "DIGEST-MD5, which this client does not support")]
    [InlineData("security.protocol=SASL_SSL\nsasl.mechanism=PLAIN", "PLAIN needs a user and a password")]
    [InlineData("security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nsasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required;",
        "does not match sasl.mechanism")]
    [InlineData("security.protocol=SSL\nssl.truststore.location=/no/such", "/no/such")]
    [InlineData("security.protocol=SSL\nssl.enabled.protocols=TLSv1.1", "older versions are insecure")]
    [InlineData("security.protocol=SSL\nssl.cipher.suites=RC4", "RC4, which is not a cipher suite")]
    [InlineData("security.protocol=SSL\nssl.endpoint.identification.algorithm=ldaps", "https, or empty")]
    [InlineData("=hush", "line 1: there is no name")]
    [InlineData("s\0s\0l\0", "save it as UTF-8")]
    public void What_is_wrong_is_named_with_the_file(string properties, string reason)
    {
        var message = Assert.Throws<FormatException>(() => Read(Encoding.UTF8.GetBytes(properties))).Message;

        Assert.Contains("client.properties: ", message);
        Assert.Contains(reason, message);
        Assert.DoesNotContain("hush", message);
    }

    [Fact]
    public void What_protects_nothing_is_told() => Assert.Equal(["sasl.jaas.config has no effect with security.protocol=PLAINTEXT"],
        Read(Encoding.UTF8.GetBytes($"sasl.jaas.config={Jaas}\nclient.id=x")).Warnings);

    private static ClientSecurity Read(byte[] file)
    {
        var folder = Directory.CreateTempSubdirectory("client");
        try
        {
            var path = Path.Combine(folder.FullName, "client.properties");
            File.WriteAllBytes(path, file);
            return ClientSecurity.FromProperties(path);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
