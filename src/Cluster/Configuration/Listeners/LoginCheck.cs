namespace Platform.Cluster.Configuration;

/// <summary>Whether clients and nodes can log in at the listeners that ask for it. What would only be found out by a client is said at the start.</summary>
internal sealed class LoginCheck(BrokerConfig config, NodeConfig node, NodeListeners listeners, ListenerParser parser)
{
    private const string Plain = "PLAIN";
    private static readonly string[] Scram = ["SCRAM-SHA-256", "SCRAM-SHA-512"];
    private const string OAuth = "OAUTHBEARER";
    private const string Kerberos = "GSSAPI";
    private static readonly string[] Known = [Plain, .. Scram, Kerberos, OAuth];

    public void Run()
    {
        foreach (var endPoint in listeners.All.Where(endPoint => endPoint.SecurityProtocol.UsesSasl()))
            CheckMechanisms(new ListenerSettings(config, endPoint.ListenerName));
        if (node.IsBroker && listeners.Broker.Any(endPoint => endPoint.ListenerName == listeners.InterBrokerName && endPoint.SecurityProtocol.UsesSasl()))
            CheckOwnLogin(listeners.InterBrokerName, BrokerConfigs.SaslMechanismInterBrokerProtocol, isHere: true);
        if (listeners.ControllerNames is [var controller, ..] && listeners.ControllerProtocol.UsesSasl())
            CheckOwnLogin(controller, BrokerConfigs.SaslMechanismControllerProtocol, isHere: node.IsController);
    }

    private void CheckMechanisms(ListenerSettings settings)
    {
        var key = BrokerConfigs.SaslEnabledMechanisms;
        var mechanisms = settings.Get(key);
        var text = string.Join(',', mechanisms);
        if (mechanisms.Count == 0 || mechanisms.Except(Known).Any() || mechanisms.Any(one => LacksKeytab(settings, one)))
            parser.Problem(key, text, $"must list the SASL mechanisms of listener {settings.Listener}: {string.Join(", ", Known)}{KeytabHint(settings)}");
        else if (listeners.IsController(settings.Listener) && mechanisms.Intersect(Scram).Any())
            parser.Problem(key, text, $"enables SCRAM on controller listener {settings.Listener}, but SCRAM credentials are unavailable until the "
                + $"quorum has formed; set listener.name.{settings.Listener.ToLowerInvariant()}.{key.Name}=PLAIN, or use SSL with client certificates");
        else if (mechanisms.Contains(Plain) && !HasJaas(settings, Plain))
            parser.Problem(key, text, $"enables PLAIN on listener {settings.Listener}, but no users are defined: "
                + $"list them in {settings.NameOf(Plain, BrokerConfigs.SaslJaasConfig.Name)}");
        else if (mechanisms.Contains(OAuth))
            CheckTokens(settings);
    }

    // Whoever has a token for another service, or from another provider with the same keys, would get in.
    private void CheckTokens(ListenerSettings settings)
    {
        if (settings.Get(BrokerConfigs.OAuthJwksEndpointUrl, OAuth) is null)
            parser.Problem(BrokerConfigs.OAuthJwksEndpointUrl, null, "must be set to the URL of the keys that verify tokens");
        if (settings.Get(BrokerConfigs.OAuthExpectedIssuer, OAuth) is null && !settings.Get(BrokerConfigs.OAuthAllowUnverifiedIssuer, OAuth))
            parser.Problem(BrokerConfigs.OAuthExpectedIssuer, null, Missing("the issuer of the tokens", BrokerConfigs.OAuthAllowUnverifiedIssuer));
        if (settings.Get(BrokerConfigs.OAuthExpectedAudience, OAuth).Count == 0 && !settings.Get(BrokerConfigs.OAuthAllowUnverifiedAudience, OAuth))
            parser.Problem(BrokerConfigs.OAuthExpectedAudience, null, Missing("the audience of the tokens", BrokerConfigs.OAuthAllowUnverifiedAudience));
    }

    private static string Missing(string what, ConfigKey optOut) => $"must be set to {what}; {optOut.Name}=true disables this check";

    // GSSAPI is also what holds when nothing is set: then nobody thought of Kerberos.
    private static bool LacksKeytab(ListenerSettings settings, string mechanism) => mechanism == Kerberos && !HasJaas(settings, Kerberos);

    // The listener checks the content of a JAAS file when it starts.
    private static bool HasJaas(ListenerSettings settings, string mechanism) =>
        settings.OwnOf(mechanism, BrokerConfigs.SaslJaasConfig.Name) is not null || settings.Get(BrokerConfigs.SaslJaasFile) is not null;

    private static string KeytabHint(ListenerSettings settings) =>
        $"; {Kerberos} (Kerberos) needs a keytab in {settings.NameOf(Kerberos, BrokerConfigs.SaslJaasConfig.Name)}";

    private void CheckOwnLogin(string listener, ConfigKey<string> key, bool isHere)
    {
        var settings = new ListenerSettings(config, listener);
        var mechanism = config[key];
        if (!Known.Contains(mechanism) || LacksKeytab(settings, mechanism))
            parser.Problem(key, mechanism, $"must be the SASL mechanism that this node uses on listener {listener}: "
                + $"{string.Join(", ", Known)}{KeytabHint(settings)}");
        else if (isHere && !settings.Get(BrokerConfigs.SaslEnabledMechanisms).Contains(mechanism))
            parser.Problem(key, mechanism, $"must be included in {BrokerConfigs.SaslEnabledMechanisms.Name} of {listener}");
        else if (mechanism != OAuth && !HasJaas(settings, mechanism))
            parser.Problem(key, mechanism, $"needs a user and a password: set {settings.NameOf(mechanism, BrokerConfigs.SaslJaasConfig.Name)}");
    }
}
