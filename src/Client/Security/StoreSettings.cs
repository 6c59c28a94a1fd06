using System.Security.Cryptography;
using System.Text;

namespace Platform.Client.Security;

/// <summary>Where a key store or a trust store is, as Kafka's settings say it: in a file of any kind, or as PEM text among the settings.</summary>
internal sealed class StoreSettings
{
    private const string Pem = "PEM";
    private const string Truststore = "ssl.truststore";
    private readonly string _name;
    private readonly StoreSecrets _secrets;
    private readonly string? _text;

    private StoreSettings(string name, StoreSecrets secrets, IReadOnlyList<string> files, string? text)
    {
        _name = name;
        _secrets = secrets;
        _text = text;
        Files = files;
    }

    /// <summary>The files that it is read from.</summary>
    public IReadOnlyList<string> Files { get; }

    /// <summary>The own certificate and its key, from <c>ssl.keystore.*</c> and <c>ssl.key.password</c>, or as librdkafka names them, from
    /// <c>ssl.certificate.location</c> and <c>ssl.key.location</c>; null when there is none.</summary>
    /// <param name="setting">Value of a setting by its name; null when it is not set.</param>
    /// <exception cref="FormatException">Settings contradict each other; the message names them.</exception>
    public static StoreSettings? OwnKey(Func<string, string?> setting)
    {
        var (key, chain) = (setting("ssl.keystore.key"), setting("ssl.keystore.certificate.chain"));
        if (key is null != chain is null)
            throw new FormatException("ssl.keystore.key and ssl.keystore.certificate.chain must be set together");
        if (setting("ssl.certificate.location") is { } certificate)
            return new("ssl.certificate.location", new(null, setting("ssl.key.password")),
                setting("ssl.key.location") is { } keyFile ? [certificate, keyFile] : [certificate], null);
        return From("ssl.keystore", setting, key is null ? null : $"{key}\n{chain}", setting("ssl.key.password"));
    }

    /// <summary>Who is trusted, from <c>ssl.truststore.*</c> or librdkafka's <c>ssl.ca.location</c>; null when these are
    /// the authorities that the system trusts.</summary>
    /// <inheritdoc cref="OwnKey" path="/param"/>
    /// <inheritdoc cref="OwnKey" path="/exception"/>
    public static StoreSettings? Trusted(Func<string, string?> setting) => setting("ssl.ca.location") is { } authorities
        ? new("ssl.ca.location", new(null, null) { ReadsKey = false }, [authorities], null)
        : From(Truststore, setting, setting("ssl.truststore.certificates"), null);

    /// <summary>Reads it.</summary>
    /// <exception cref="FormatException">That failed; the message names the setting and the file, and says what helps.</exception>
    public StoreContent Read()
    {
        try
        {
            var bytes = _text is null ? ReadFiles() : Encoding.UTF8.GetBytes(_text);
            return KeyStoreReader.Read(bytes, _secrets);
        }
        catch (Exception e) when (e is FormatException or IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw new FormatException($"{_name}{(Files.Count > 0 ? $" ({string.Join(", ", Files)})" : "")}: {e.Message}", e);
        }
    }

    private static StoreSettings? From(string name, Func<string, string?> setting, string? text, string? keyPassword)
    {
        var (type, location, password) = (setting($"{name}.type"), setting($"{name}.location"), setting($"{name}.password"));
        // An empty path usually comes from a variable that is not set. Taking it as "no truststore" would trust every public CA.
        if (location is "")
            throw new FormatException($"{name}.location is empty. Set it to the path of the file, or remove it");
        if (text is null && location is null)
            return password is null ? null : throw new FormatException($"{name}.password is set, but {name}.location is not");
        if (text is not null && location is not null)
            throw new FormatException($"{name} is set both as text and by {name}.location; set only one of them");
        if (text is not null && type is not null && !type.Equals(Pem, StringComparison.OrdinalIgnoreCase))
            throw new FormatException($"only PEM can be set as text in a config: set {name}.type=PEM, not {type}");
        if (password is not null && (text is not null || type == Pem))
            throw new FormatException($"a PEM store has no password: remove {name}.password. Use ssl.key.password for an encrypted key");
        return new(name, new(password, keyPassword) { ReadsKey = name != Truststore }, FilesAt(name, location), text);
    }

    // A Kubernetes TLS Secret is mounted as a directory with these two files.
    private static string[] FilesAt(string name, string? location)
    {
        if (location is null)
            return [];
        if (name == Truststore || !Directory.Exists(location))
            return [location];
        return [Path.Combine(location, "tls.crt"), Path.Combine(location, "tls.key")];
    }

    // Several are PEM, whose parts may stand in one text.
    private byte[] ReadFiles() => Files is [var only] ? File.ReadAllBytes(only)
        : Encoding.UTF8.GetBytes(string.Join('\n', Files.Select(File.ReadAllText)));
}
