using System.Net.Security;
using System.Security.Authentication;

namespace Platform.Client.Security;

/// <summary>The TLS versions and cipher suites that one side accepts, from <c>ssl.enabled.protocols</c>,
/// <c>ssl.protocol</c> and <c>ssl.cipher.suites</c>.</summary>
internal sealed class TlsChoices
{
    private const SslProtocols Supported = SslProtocols.Tls12 | SslProtocols.Tls13;

    // Java lists this marker among its cipher suites, so it is found in lists that were copied from a JVM.
    private const string RenegotiationMarker = "TLS_EMPTY_RENEGOTIATION_INFO_SCSV";

    /// <summary>Reads the configs.</summary>
    /// <param name="setting">Value of a config by its name; null when it is not set.</param>
    /// <exception cref="FormatException">A value is unknown, or the values leave no TLS version to use.</exception>
    public TlsChoices(Func<string, string?> setting)
    {
        Protocols = EnabledProtocols(Split(setting("ssl.enabled.protocols")));
        if (Protocols == Supported && LimitsToTls12(setting("ssl.protocol")))
            Protocols = SslProtocols.Tls12;

        var names = Split(setting("ssl.cipher.suites"));
        if (names.Length == 0)
            return;
        var suites = names.Where(name => name != RenegotiationMarker).Select(ParseSuite).ToList();
        // The peers agree on the version first, so a version without a cipher suite would fail every handshake.
        Protocols &= suites.Aggregate(SslProtocols.None, (all, suite) => all | ProtocolOf(suite));
        if (Protocols == SslProtocols.None)
            throw new FormatException("ssl.cipher.suites has no cipher suite for the TLS version that "
                + "ssl.enabled.protocols and ssl.protocol allow. Add one, or enable the other version");
        CipherSuites = CreatePolicy(suites);
    }

    /// <summary>TLS versions.</summary>
    public SslProtocols Protocols { get; }

    /// <summary>Cipher suites; null for those of the operating system.</summary>
    public CipherSuitesPolicy? CipherSuites { get; }

    private static string[] Split(string? list) =>
        list?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [];

    private static SslProtocols EnabledProtocols(string[] names)
    {
        if (names.Length == 0)
            return Supported;
        var enabled = names.Aggregate(SslProtocols.None, (all, name) => all | ParseProtocol("ssl.enabled.protocols", name));
        if (enabled == SslProtocols.None)
            throw new FormatException($"ssl.enabled.protocols has only {string.Join(", ", names)}. Add TLSv1.2 or TLSv1.3: older versions are insecure");
        return enabled;
    }

    // ssl.protocol names the newest version to offer, or no particular one.
    private static bool LimitsToTls12(string? value)
    {
        var name = value?.Trim() ?? "";
        if (name.ToUpperInvariant() is "" or "SSL" or "DEFAULT")
            return false;
        return ParseProtocol("ssl.protocol", name) != SslProtocols.Tls13;
    }

    // Obsolete versions are valid in a list, as in Kafka, but are never used.
    private static SslProtocols ParseProtocol(string config, string name) => name.ToUpperInvariant() switch
    {
        "TLSV1.3" or "TLS" => SslProtocols.Tls13,
        "TLSV1.2" => SslProtocols.Tls12,
        "TLSV1.1" or "TLSV1" or "SSLV3" or "SSLV2" or "SSLV2HELLO" => SslProtocols.None,
        _ => throw new FormatException($"{config} has {name}, which is not a TLS version. Use TLSv1.2 or TLSv1.3"),
    };

    private static TlsCipherSuite ParseSuite(string name)
    {
        // Java names the cipher suites that predate TLS with the prefix SSL_.
        var ianaName = name.StartsWith("SSL_", StringComparison.Ordinal) ? $"TLS_{name["SSL_".Length..]}" : name;
        if (Enum.TryParse<TlsCipherSuite>(ianaName, ignoreCase: true, out var suite) && Enum.IsDefined(suite))
            return suite;
        throw new FormatException(
            $"ssl.cipher.suites has {name}, which is not a cipher suite. Use IANA names such as TLS_AES_256_GCM_SHA384");
    }

    private static SslProtocols ProtocolOf(TlsCipherSuite suite) =>
        suite is >= TlsCipherSuite.TLS_AES_128_GCM_SHA256 and <= TlsCipherSuite.TLS_AES_128_CCM_8_SHA256
            ? SslProtocols.Tls13
            : SslProtocols.Tls12;

    private static CipherSuitesPolicy CreatePolicy(List<TlsCipherSuite> suites)
    {
        const string unsupported = "ssl.cipher.suites is not supported on this operating system, which chooses the cipher "
            + "suites for all programs. Remove the config and restrict them there (on Windows with Disable-TlsCipherSuite)";
        if (OperatingSystem.IsWindows() || OperatingSystem.IsAndroid())
            throw new FormatException(unsupported);
        try
        {
            return new CipherSuitesPolicy(suites);
        }
        catch (PlatformNotSupportedException error)
        {
            throw new FormatException(unsupported, error);
        }
    }
}
