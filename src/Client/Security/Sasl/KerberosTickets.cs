namespace Platform.Client.Security.Sasl;

/// <summary>Where a client's tickets come from: what <c>kinit</c> left on this machine, or a keytab, with which new ones are got in time.</summary>
internal sealed class KerberosTickets
{
    // Without the key the library looks for a ticket that was there before, and says that instead.
    private const string NoKey = "No credentials cache found";
    private static int _count;
    private readonly string? _principal;
    private readonly string? _keytab;
    private readonly string? _cache;

    private KerberosTickets(string? principal, string? keytab, string? cache) => (_principal, _keytab, _cache) = (principal, keytab, cache);

    /// <summary>Tickets that somebody else looks after.</summary>
    /// <param name="cache">The cache's file; null for that of KRB5CCNAME or krb5.conf.</param>
    public static KerberosTickets OfCache(string? cache) => new(null, null, cache);

    /// <summary>Tickets of a principal whose key lies in a file. They are kept in memory.</summary>
    public static KerberosTickets OfKeytab(string principal, string keytab) =>
        new(principal, keytab, $"MEMORY:platform-{Interlocked.Increment(ref _count)}");

    /// <summary>Has the login that begins on this thread use them, and gets new ones where that is needed and possible.</summary>
    /// <exception cref="KafkaException">There are none.</exception>
    public void Provide()
    {
        if (_keytab is not null)
            Fetch(_keytab);
        if (_cache is not null)
            KerberosLibrary.UseCache(_cache);
    }

    /// <inheritdoc/>
    public override string ToString() => _principal ?? $"the owner of the ticket cache{(_cache is null ? "" : $" {_cache}")}";

    // The library takes a keytab that it cannot read for one without the key.
    private void Fetch(string keytab)
    {
        try
        {
            File.OpenHandle(keytab).Dispose();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new KafkaException(ErrorCode.SaslAuthenticationFailed, $"the keytab of {_principal} cannot be read: {e.Message}", e);
        }
        if (KerberosLibrary.FillCache(_cache!, _principal!, keytab) is { } problem)
            throw KerberosCredential.Failed($"no ticket for {_principal} with the keytab {keytab} (klist -k lists its principals)",
                problem == NoKey ? "it has no key for that principal" : problem);
    }
}
