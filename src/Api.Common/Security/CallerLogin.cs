using Platform.Client.Security.Sasl;

namespace Platform.Api.Security;

/// <summary>Credentials that brokers have accepted.</summary>
/// <param name="Credentials">What the caller has shown.</param>
/// <param name="AtMs">When they were asked, by the steady clock.</param>
internal sealed record AcceptedLogin(CallerCredentials Credentials, long AtMs);

/// <summary>The login of one caller at the brokers. Clients that live longer than a token or a password go on with the newest that was
/// accepted.</summary>
/// <param name="mechanism">By which passwords are checked.</param>
/// <param name="first">The first that was accepted.</param>
internal sealed class CallerLogin(string mechanism, AcceptedLogin first) : ISaslCredential
{
    private readonly Lock _renewing = new();
    private volatile AcceptedLogin _newest = first;

    /// <summary>The newest that was accepted.</summary>
    public AcceptedLogin Newest => _newest;

    /// <summary>Who it is.</summary>
    public string Name { get; } = first.Credentials.Name;

    /// <inheritdoc/>
    public string Mechanism { get; } = first.Credentials.ToLogin(mechanism).Mechanism;

    /// <summary>Takes what was accepted, unless the caller has better: of the tokens of several programs the one that lasts longest is kept.</summary>
    public void Renew(AcceptedLogin accepted)
    {
        if (accepted == _newest)
            return;
        lock (_renewing)
        {
            var order = accepted.Credentials.GoodUntil.CompareTo(_newest.Credentials.GoodUntil);
            if (order > 0 || (order == 0 && accepted.AtMs > _newest.AtMs))
                _newest = accepted;
        }
    }

    /// <inheritdoc/>
    public ValueTask<ISaslClient> BeginAsync(CancellationToken cancellation) => Current.BeginAsync(cancellation);

    /// <inheritdoc/>
    public override string ToString() => Current.ToString()!;

    private ISaslCredential Current => _newest.Credentials.ToLogin(mechanism);
}
