using Platform.Client.Configuration;
using Platform.Client.Security;
using Platform.Client.Security.Sasl;

// Programs know it under this namespace, as they know the options that hold it.
namespace Platform.Client;

/// <summary>
/// How clients show who they are and whom they trust: <c>security.protocol</c> and all that belongs to it. It never changes, may be shared
/// by any number of clients, and shows no secret in its text.
/// </summary>
public sealed class ClientSecurity
{
    private readonly string _protocol;

    private ClientSecurity(string protocol, TlsClient? tls, ISaslCredential? credential, IReadOnlyList<string> warnings) =>
        (_protocol, Tls, Credential, Warnings) = (protocol, tls, credential, warnings);

    /// <summary>What was set but does nothing, a sentence each: it may be meant to protect something.</summary>
    public IReadOnlyList<string> Warnings { get; }

    internal TlsClient? Tls { get; }

    internal ISaslCredential? Credential { get; }

    /// <summary>Reads a <c>client.properties</c> as Kafka's tools take it with <c>--command-config</c>.</summary>
    /// <exception cref="FormatException">A setting is wrong or missing; the message names it and says what helps.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static ClientSecurity FromProperties(string path) => PropertyReader.ReadFile(path, FromParsedFile);

    /// <summary>As <see cref="FromProperties"/>, from settings that were read elsewhere. Of a name that comes twice the last one counts.
    /// Variables are resolved only if the settings contain <c>config.providers</c>.</summary>
    /// <exception cref="FormatException">A setting is wrong or missing; the message names it and says what helps.</exception>
    public static ClientSecurity FromSettings(IEnumerable<KeyValuePair<string, string>> settings)
    {
        var all = settings.ToList();
        return Create(ConfigProviders.AreDeclaredIn(all) ? Resolve(all) : all);
    }

    internal static ClientSecurity FromParsedFile(IEnumerable<KeyValuePair<string, string>> settings) =>
        Create(Resolve(settings));

    // An application's file may hold other configs, with variables of its own framework.
    private static IEnumerable<KeyValuePair<string, string>> Resolve(IEnumerable<KeyValuePair<string, string>> settings) =>
        ConfigProviders.Resolve(settings.Where(setting => SecuritySettings.Covers(setting.Key) || ConfigProviders.Covers(setting.Key)));

    private static ClientSecurity Create(IEnumerable<KeyValuePair<string, string>> settings)
    {
        var known = new SecuritySettings(settings);
        var protocol = known["security.protocol"]?.ToUpperInvariant() ?? "PLAINTEXT";
        var (usesTls, usesSasl) = protocol switch
        {
            "PLAINTEXT" => (false, false),
            "SSL" => (true, false),
            "SASL_PLAINTEXT" => (false, true),
            "SASL_SSL" => (true, true),
            _ => throw new FormatException($"security.protocol must be PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL, not {protocol}"),
        };
        var tls = usesTls ? new TlsClient(known, TimeProvider.System) : null;
        var credential = usesSasl ? SaslSettings.Read(known) : null;
        return new(protocol, tls, credential, [.. known.Unused.Select(name => $"{name} has no effect with security.protocol={protocol}")]);
    }

    /// <summary>The same way to the same brokers, logged in as somebody else.</summary>
    internal ClientSecurity WithLogin(ISaslCredential credential) => new(_protocol, Tls, credential, []);

    /// <inheritdoc/>
    public override string ToString() => Credential is null ? _protocol : $"{_protocol}, {Credential}";
}
