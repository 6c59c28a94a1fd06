using Platform.Cluster.Configuration;

namespace Platform.Cluster.Tests.Configuration;

/// <summary>A node never runs with less protection than its config says.</summary>
public sealed class ProtectiveConfigTests
{
    private const string Node = NodeProperties.Combined + """
        listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093,PUBLIC_TLS://localhost:9094
        listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,PUBLIC_TLS:SSL,PUBLIC_TLS2:SSL

        """;

    [Theory]
    [InlineData("principal.builder.class")]
    [InlineData("listener.name.public_tls.principal.builder.class")]
    [InlineData("listener.name.public_tls.plain.sasl.server.callback.handler.class")]
    [InlineData("sasl.oauthbearer.jwt.validator.class")]
    [InlineData("ssl.engine.factory.class")]
    [InlineData("ssl.trustmanager.algorithm")]
    [InlineData("security.providers")]
    [InlineData("create.topic.policy.class.name")]
    [InlineData("alter.config.policy.class.name")]
    [InlineData("client.quota.callback.class")]
    public void A_plugin_that_restricts_clients_stops_the_start(string name)
    {
        var error = Assert.Throws<ConfigException>(() => BrokerConfig.Parse($"{Node}{name}=com.example.Custom"));

        Assert.Contains($"{name}=com.example.Custom: ", error.Message);
    }

    [Theory]
    [InlineData("principal.builder.class=org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder")]
    [InlineData("listener.name.public_tls.oauthbearer.sasl.server.callback.handler.class="
        + "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler")]
    [InlineData("config.providers=env\nconfig.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider")]
    public void A_plugin_that_is_built_in_is_accepted_without_a_warning(string config) => Assert.Empty(WarningsFor(config));

    [Theory]
    [InlineData("ssl.client.auht=required", "ssl.client.auth")]
    [InlineData("ssl.client.authentication=required", "ssl.client.auth")]
    [InlineData("SSL_CLIENT_AUTH=required", "ssl.client.auth")]
    [InlineData("authorizer.class=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "authorizer.class.name")]
    [InlineData("listener.name.public_tls.ssl.clientauth=required", "listener.name.public_tls.ssl.client.auth")]
    [InlineData("listener.name.PUBLIC_TLS.ssl.client.auth=required", "listener.name.public_tls.ssl.client.auth")]
    [InlineData("listener.name.public.tls.ssl.client.auth=required", "listener.name.public_tls.ssl.client.auth")]
    [InlineData("listener.name.pubilc_tls.ssl.client.auth=required", "listener.name.public_tls.ssl.client.auth")]
    [InlineData("listener.name.public_tls.plain.ssl.client.auth=required", "listener.name.public_tls.ssl.client.auth")]
    [InlineData("listener.public_tls.ssl.client.auth=required", "listener.name.public_tls.ssl.client.auth")]
    [InlineData("listener.c.ssl.client.auth=required", "listener.name.c.ssl.client.auth")]
    [InlineData("listeners.name.public_tls.ssl.client.auth=required", "listener.name.public_tls.ssl.client.auth")]
    [InlineData("listener.name.public_tls.authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "authorizer.class.name")]
    [InlineData("KAFKA_SSL_CLIENT_AUTH=required", "ssl.client.auth")]
    [InlineData("tls.client.auth=required", "ssl.client.auth")]
    public void A_misspelled_restriction_stops_the_start_and_the_error_has_the_correct_name(string config, string correctName)
    {
        var error = Assert.Throws<ConfigException>(() => BrokerConfig.Parse(Node + config));

        Assert.Contains($"ename it to {correctName}", error.Message);
    }

    [Theory]
    [InlineData("listener.name.public_tls2.ssl.client.auth=required", "is not a listener of this node")]
    [InlineData("listener.name.public.tls.ssl.keystore.location=/k", "write __ for an underscore")]
    [InlineData("ssl.client.auth=required\nssl.client.auht=required", "did you mean ssl.client.auth?")]
    [InlineData("ssl.keystore.password=${KEYSTORE_PASSWORD}", "is taken literally")]
    [InlineData("cruise.control.metrics.reporter.ssl.truststore.location=/t", "is not a broker config")]
    [InlineData("super.users=User:admin", "without authorizer.class.name")]
    [InlineData("allow.everyone.if.no.acl.found=false", "without authorizer.class.name")]
    public void A_harmless_mistake_causes_a_warning(string config, string warning) => Assert.Contains(warning, Assert.Single(WarningsFor(config)));

    [Fact]
    public void Every_unsupported_config_is_reported_at_startup() => Assert.All(KnownKafkaKeys.All.Except(KnownKafkaKeys.Rejected), name =>
        Assert.Contains(name, Assert.Single(WarningsFor($"{name}=7"))));

    [Fact]
    public void Values_from_every_source_are_trimmed()
    {
        var config = BrokerConfig.Parse(Node, [new("ssl.client.auth", " requested ")],
            [new("KAFKA_LISTENER_NAME_PUBLIC__TLS_SSL_CLIENT_AUTH", "required\n")]);

        Assert.Equal("requested", config.Properties["ssl.client.auth"]);
        Assert.Equal("required", config.Properties["listener.name.public_tls.ssl.client.auth"]);
    }

    [Theory]
    [InlineData("authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "KAFKA_AUTHORIZER_CLASS_NAME")]
    [InlineData("listener.name.public_tls.ssl.cipher.suites=TLS_AES_256_GCM_SHA384", "KAFKA_LISTENER_NAME_PUBLIC__TLS_SSL_CIPHER_SUITES")]
    public void An_empty_environment_variable_does_not_clear_a_restriction(string config, string variable)
    {
        var error = Assert.Throws<ConfigException>(() => BrokerConfig.Parse(Node + config, environment: [new(variable, "")]));

        Assert.Contains("is cleared by an empty variable", error.Message);
    }

    [Fact]
    public void An_empty_value_from_a_provider_does_not_clear_a_restriction() =>
        Assert.Contains("is cleared by an empty variable", ErrorWithProvidedValue("authorizer.class.name", ""));

    [Fact]
    public void An_error_shows_the_variable_and_not_its_value() =>
        Assert.StartsWith("num.partitions=${env:VALUE}: ", ErrorWithProvidedValue("num.partitions", "secret"));

    [Fact]
    public void A_restriction_can_be_cleared_on_the_command_line()
    {
        var config = BrokerConfig.Parse(Node + "ssl.cipher.suites=TLS_AES_256_GCM_SHA384", [new("ssl.cipher.suites", "")]);

        Assert.Empty(config[BrokerConfigs.SslCipherSuites]);
    }

    [Fact]
    public void A_JVM_option_that_checks_for_revoked_certificates_stops_the_start()
    {
        var error = Assert.Throws<ConfigException>(() =>
            BrokerConfig.Parse(Node, environment: [new("KAFKA_OPTS", "-Dcom.sun.net.ssl.checkRevocation=true -Dcom.sun.security.enableCRLDP=true")]));

        Assert.Contains("revoked certificates would be accepted", error.Message);
    }

    [Theory]
    [InlineData("-Djava.security.krb5.conf=/etc/kafka/krb5.conf", "KRB5_CONFIG")]
    [InlineData("-Djavax.net.ssl.trustStore=/etc/kafka/ca.jks", "ssl.truststore.location")]
    public void Other_security_options_of_the_JVM_are_reported_with_their_replacement(string option, string replacement)
    {
        var warnings = new List<string>();

        BrokerConfig.Parse(Node, environment: [new("KAFKA_OPTS", $"-Xmx1g -Dfile.encoding=UTF-8 {option}")], warnings: warnings);

        Assert.Contains(replacement, Assert.Single(warnings));
    }

    [Fact]
    public void Assignors_can_be_named_by_their_Kafka_classes()
    {
        var config = BrokerConfig.Parse(Node + "group.consumer.assignors=org.apache.kafka.coordinator.group.assignor.RangeAssignor,uniform");

        Assert.Equal(["range", "uniform"], config[BrokerConfigs.GroupConsumerAssignors].Select(BrokerConfigs.AssignorName));
    }

    private static string ErrorWithProvidedValue(string name, string value) => Assert.Throws<ConfigException>(() =>
        BrokerConfig.Parse($"{Node}{name}=${{env:VALUE}}",
            resolver: configs => configs.ToDictionary(config => config.Key, config => config.Value.Replace("${env:VALUE}", value)))).Message;

    private static List<string> WarningsFor(string config)
    {
        var warnings = new List<string>();
        BrokerConfig.Parse(Node + config, warnings: warnings);
        return warnings;
    }
}
