using System.Buffers;
using System.Net.Security;

namespace Platform.Client.Security.Sasl;

/// <summary>GSSAPI (RFC 4752): both sides show tickets of the same KDC, and then agree that nothing but TLS protects what follows.</summary>
/// <param name="context">The login, begun.</param>
/// <param name="first">Its first token.</param>
internal sealed class GssapiClient(NegotiateAuthentication context, byte[] first) : ISaslClient
{
    private const byte NoLayer = 1;
    private bool _isBegun;
    private bool _isChosen;

    /// <inheritdoc/>
    public byte[]? Answer(ReadOnlySpan<byte> challenge)
    {
        if (_isBegun)
            return _isChosen ? null : context.IsAuthenticated ? Choose(challenge) : Continue(challenge);
        _isBegun = true;
        return first;
    }

    /// <summary>The answer to the layers that a server offers, the first byte of four: none. Whom to act as is left out: it is who the ticket
    /// says.</summary>
    /// <exception cref="KafkaException">The server wants one.</exception>
    public static byte[] Choice(ReadOnlySpan<byte> offer) => offer.Length >= 4 && (offer[0] & NoLayer) != 0 ? [NoLayer, 0, 0, 0]
        : throw Refused("it requires a Kerberos security layer, which Kafka does not use");

    private byte[] Continue(ReadOnlySpan<byte> challenge)
    {
        var token = context.GetOutgoingBlob(challenge, out var status);
        return status is NegotiateAuthenticationStatusCode.Completed or NegotiateAuthenticationStatusCode.ContinueNeeded ? token ?? []
            : throw Refused($"it does not have the key of its service ({status})");
    }

    private byte[] Choose(ReadOnlySpan<byte> offer)
    {
        _isChosen = true;
        using var ended = context;
        var (plain, wrapped) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
        if (context.Unwrap(offer, plain, out _) != NegotiateAuthenticationStatusCode.Completed)
            throw Refused("its final token failed the integrity check");
        context.Wrap(Choice(plain.WrittenSpan), wrapped, requestEncryption: false, out _);
        return wrapped.WrittenSpan.ToArray();
    }

    private static KafkaException Refused(string why) =>
        new(ErrorCode.SaslAuthenticationFailed, $"the broker failed mutual authentication: {why}");
}
