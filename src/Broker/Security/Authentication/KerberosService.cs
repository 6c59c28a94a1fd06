using Platform.Client.Security;
using Platform.Client.Security.Sasl;
using Platform.Cluster.Security;

namespace Platform.Broker.Security.Authentication;

/// <summary>This node as a service of Kerberos: its keys, and the users whom it makes of principals.</summary>
internal sealed class KerberosService
{
    private static string? _keytabOfProcess;
    private readonly KerberosNames _names;
    private readonly ILogger _logger;

    /// <summary>Reads the settings of a listener.</summary>
    /// <exception cref="FormatException">One is wrong, the keytab cannot be read, or Kerberos is not installed.</exception>
    public KerberosService(ListenerSettings settings, ILogger logger)
    {
        KerberosLibrary.Demand();
        var entry = ListenerJaas.Require(settings, KerberosCredential.Gssapi)[0];
        if (entry.Module != LoginModule.Kerberos)
            throw new FormatException($"{settings.NameOf(KerberosCredential.Gssapi, BrokerConfigs.SaslJaasConfig.Name)} needs Krb5LoginModule");
        if (entry["keyTab"] is { } keytab)
            Use(keytab);
        var rules = settings.Get(BrokerConfigs.SaslKerberosPrincipalToLocalRules, KerberosCredential.Gssapi);
        _names = KerberosNames.Parse(rules, KerberosLibrary.DefaultRealm());
        _logger = logger;
    }

    /// <summary>Begins a login.</summary>
    public GssapiServer Begin(LoginTrait trait) => new(_names, reason => _logger.TicketRefused(trait.Client, reason));

    // The library has one keytab for all who serve in a process.
    private static void Use(string keytab)
    {
        try
        {
            File.OpenHandle(keytab).Dispose();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new FormatException($"the keytab cannot be read; check that the user of this process has access to it: {e.Message}", e);
        }
        if (Interlocked.CompareExchange(ref _keytabOfProcess, keytab, null) is { } other && other != keytab)
            throw new FormatException($"a node can use only one keytab, and {other} is already in use: merge the keys of {keytab} into it (ktutil)");
        KerberosLibrary.UseKeytab(keytab);
    }
}
