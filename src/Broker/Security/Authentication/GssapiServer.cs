using System.Buffers;
using System.Net.Security;
using Platform.Client.Security.Sasl;
using Platform.Cluster.Security;
using Platform.Cluster.Security.Sasl;

namespace Platform.Broker.Security.Authentication;

/// <summary>GSSAPI (RFC 4752): the client shows a Kerberos ticket for this node, the node proves that it could read it, and both agree that nothing
/// but TLS protects what follows.</summary>
/// <param name="names">Makes users of principals.</param>
/// <param name="onRefused">Hears why a ticket will not do, which the client does not.</param>
internal sealed class GssapiServer(KerberosNames names, Action<string> onRefused) : ISaslServer
{
    private const string Refusal = "the Kerberos ticket was rejected; see the broker's log for the reason";

    // Whoever connects may send a token. Files are read and locked for it, so that it gets a thread, but not as many as there are clients.
    private static readonly SemaphoreSlim Turns = new(Environment.ProcessorCount);

    private readonly NegotiateAuthentication _context = new(new NegotiateAuthenticationServerOptions
    {
        Package = "Kerberos",
        RequiredProtectionLevel = ProtectionLevel.Sign,
    });

    private Stage _stage;

    private enum Stage
    {
        Ticket,
        Acknowledgement,
        Layer,
        Ended,
    }

    /// <summary>As <see cref="Step"/>, without blocking the caller.</summary>
    public async Task<SaslStep> StepAsync(ReadOnlyMemory<byte> token)
    {
        if (_stage != Stage.Ticket)
            return Step(token.Span);
        await Turns.WaitAsync();
        try
        {
            return await Task.Factory.StartNew(
                () => Step(token.Span), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        }
        finally
        {
            Turns.Release();
        }
    }

    /// <inheritdoc/>
    public SaslStep Step(ReadOnlySpan<byte> token)
    {
        var step = _stage switch
        {
            Stage.Ticket => Accept(token),
            Stage.Acknowledgement => Offer(),
            Stage.Layer => Finish(token),
            _ => SaslStep.Failed("the GSSAPI exchange is already complete"),
        };
        if (step.State == SaslState.Continue)
            return step;
        _stage = Stage.Ended;
        _context.Dispose();
        return step;
    }

    private SaslStep Accept(ReadOnlySpan<byte> token)
    {
        var reply = _context.GetOutgoingBlob(token, out var status);
        if (status == NegotiateAuthenticationStatusCode.ContinueNeeded)
            return SaslStep.Continue(reply ?? []);
        if (status != NegotiateAuthenticationStatusCode.Completed)
            return Refused(WithHint(KerberosLibrary.WhyRefused(token)));
        if (reply is not { Length: > 0 })
            return Offer();
        _stage = Stage.Acknowledgement;
        return SaslStep.Continue(reply);
    }

    private SaslStep Offer()
    {
        _stage = Stage.Layer;
        var wrapped = new ArrayBufferWriter<byte>();
        _context.Wrap(GssapiLayer.Offer, wrapped, requestEncryption: false, out _);
        return SaslStep.Continue(wrapped.WrittenSpan.ToArray());
    }

    private SaslStep Finish(ReadOnlySpan<byte> token)
    {
        var choice = new ArrayBufferWriter<byte>();
        if (_context.Unwrap(token, choice, out _) != NegotiateAuthenticationStatusCode.Completed)
            return Refused("the final token failed its integrity check");
        if (GssapiLayer.Problem(choice.WrittenSpan) is { } problem)
            return SaslStep.Failed(problem);
        var principal = _context.RemoteIdentity.Name!;
        return names.Map(principal) is { } user ? SaslStep.Done(user, []) with { EndsInSilence = true }
            : Refused(
                $"no rule of {BrokerConfigs.SaslKerberosPrincipalToLocalRules.Name} maps {principal} to a user; DEFAULT applies only to the default realm");
    }

    private static string WithHint(string reason) =>
        reason.Contains("Clock skew", StringComparison.Ordinal) ? $"{reason}: synchronize the clocks of the client and this node (NTP)"
        : reason.Contains("not found in keytab", StringComparison.Ordinal)
            ? $"{reason}: the client requested another service or realm (check its sasl.kerberos.service.name), or the keytab is outdated" : reason;

    private SaslStep Refused(string reason)
    {
        onRefused(reason);
        return SaslStep.Failed(Refusal);
    }
}
