namespace Platform.Cluster.Security.Sasl;

/// <summary>The last tokens of GSSAPI (RFC 4752), in which both sides agree on what protects all that follows. Kafka has TLS for that: nothing but
/// the login itself is offered.</summary>
public static class GssapiLayer
{
    private const byte None = 1;
    private const int HeaderBytes = 4;

    /// <summary>The server's offer: the layers, and the largest message that it takes in one.</summary>
    public static ReadOnlySpan<byte> Offer => [None, 0, 0, 0];

    /// <summary>Why the client's choice will not do; null when it will. Behind it stands whom the client wants to act as, which counts for
    /// nothing: it is who its ticket says.</summary>
    public static string? Problem(ReadOnlySpan<byte> choice) =>
        choice.Length < HeaderBytes ? $"the final GSSAPI token must contain a security layer and a size in {HeaderBytes} bytes, but has {choice.Length} bytes"
        : choice[0] != None ? "GSSAPI security layers are not supported. "
            + "Set the client's quality of protection to auth, and use SASL_SSL for encryption" : null;
}
