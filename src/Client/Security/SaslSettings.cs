using System.Net;
using Platform.Client.Security.Sasl;

namespace Platform.Client.Security;

/// <summary>Finds out of the settings what a client logs in with.</summary>
internal static class SaslSettings
{
    private const string Others =
        $"{PasswordCredential.Plain}, {PasswordCredential.Scram256}, {PasswordCredential.Scram512}, {TokenCredential.OAuthBearer}";

    /// <summary>Reads <c>sasl.mechanism</c> and what belongs to it.</summary>
    /// <exception cref="FormatException">A setting is wrong or missing.</exception>
    public static ISaslCredential Read(SecuritySettings settings)
    {
        var named = settings["sasl.mechanism"] ?? settings["sasl.mechanisms"];
        var entry = settings["sasl.jaas.config"] is { } jaas ? JaasEntry.Parse(jaas) : null;
        return (named ?? KerberosCredential.Gssapi) switch
        {
            KerberosCredential.Gssapi => Kerberos(entry, settings, isNamed: named is not null),
            TokenCredential.OAuthBearer => Token(entry, settings),
            PasswordCredential.Plain or PasswordCredential.Scram256 or PasswordCredential.Scram512 => Password(named!, entry, settings),
            _ => throw new FormatException(
                $"sasl.mechanism is {named}, which this client does not support; use {Others} or {KerberosCredential.Gssapi}"),
        };
    }

    private static KerberosCredential Kerberos(JaasEntry? entry, SecuritySettings settings, bool isNamed)
    {
        var service = settings["sasl.kerberos.service.name"] ?? entry?["serviceName"];
        if (!isNamed && (entry is null ? service is null : entry.Module != LoginModule.Kerberos))
            throw new FormatException($"sasl.mechanism defaults to GSSAPI (Kerberos); the alternatives are {Others}");
        if (entry is { Module: not LoginModule.Kerberos })
            throw new FormatException("the login module in sasl.jaas.config does not match sasl.mechanism=GSSAPI");
        if (service is null)
            throw new FormatException(
                "GSSAPI needs sasl.kerberos.service.name: the first component of the brokers' principals, such as kafka in kafka/host@REALM");
        KerberosLibrary.Demand();
        return new(Tickets(entry, settings), service);
    }

    private static KerberosTickets Tickets(JaasEntry? entry, SecuritySettings settings)
    {
        var keytab = entry?["keyTab"] ?? settings["sasl.kerberos.keytab"];
        var principal = entry?["principal"] ?? settings["sasl.kerberos.principal"];
        if (entry is not null && !IsOn(entry, "useKeyTab"))
            return keytab is null ? KerberosTickets.OfCache(entry["ticketCache"])
                : throw new FormatException("keyTab in sasl.jaas.config requires useKeyTab=true");
        if (entry is null && keytab is null)
            return KerberosTickets.OfCache(null);
        return keytab is not null && principal is not null ? KerberosTickets.OfKeytab(principal, keytab)
            : throw new FormatException(
                "keytab authentication needs keyTab=\"...\" and principal=\"...\" in sasl.jaas.config, or sasl.kerberos.keytab and sasl.kerberos.principal");
    }

    private static bool IsOn(JaasEntry? entry, string option) => string.Equals(entry?[option], "true", StringComparison.OrdinalIgnoreCase);

    private static PasswordCredential Password(string mechanism, JaasEntry? entry, SecuritySettings settings)
    {
        if (entry is { Module: not (LoginModule.Plain or LoginModule.Scram) })
            throw new FormatException($"the login module in sasl.jaas.config does not match sasl.mechanism={mechanism}");
        var user = entry?["username"] ?? settings["sasl.username"];
        var password = entry?["password"] ?? settings["sasl.password"];
        return user is { Length: > 0 } && password is { Length: > 0 } ? new(mechanism, user, password, IsOn(entry, "tokenauth"))
            : throw new FormatException($"{mechanism} needs a user and a password: username=\"...\" and password=\"...\" in sasl.jaas.config, "
                + "or sasl.username and sasl.password");
    }

    private static TokenCredential Token(JaasEntry? entry, SecuritySettings settings)
    {
        if (entry is { Module: not LoginModule.OAuthBearer })
            throw new FormatException("the login module in sasl.jaas.config does not match sasl.mechanism=OAUTHBEARER");
        if (ProviderUrl.Parse(settings["sasl.oauthbearer.token.endpoint.url"]) is not { } address)
            throw new FormatException("OAUTHBEARER needs sasl.oauthbearer.token.endpoint.url: the URL of the token endpoint, or a file: URL of a token");
        if (address.IsFile)
            return new(address.LocalPath, async cancellation => (await File.ReadAllTextAsync(address.LocalPath, cancellation)).Trim());
        var id = settings["sasl.oauthbearer.client.credentials.client.id"] ?? entry?["clientId"];
        var secret = settings["sasl.oauthbearer.client.credentials.client.secret"] ?? entry?["clientSecret"];
        if (id is null || secret is null)
            throw new FormatException("OAUTHBEARER needs sasl.oauthbearer.client.credentials.client.id and .client.secret for the provider");
        if (settings.Boolean("sasl.oauthbearer.header.urlencode") == true)
            (id, secret) = (WebUtility.UrlEncode(id), WebUtility.UrlEncode(secret));
        var http = new IdentityProviderHttp(entry?.Options ?? [], TimeProvider.System)
        {
            ConnectTimeout = settings.Milliseconds("sasl.login.connect.timeout.ms"),
            RequestTimeout = settings.Milliseconds("sasl.login.read.timeout.ms"),
        };
        var scope = settings["sasl.oauthbearer.scope"] ?? entry?["scope"];
        var endpoint = new TokenEndpoint(address, id, secret, scope, http, TimeProvider.System);
        return new(address.Host, endpoint.TokenAsync);
    }
}
