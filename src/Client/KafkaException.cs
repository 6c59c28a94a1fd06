namespace Platform.Client;

/// <summary>
/// What a client sees when a broker answered with an error code, or when no broker could be asked: a lost connection
/// is <see cref="ErrorCode.NetworkException"/>, a missing answer <see cref="ErrorCode.RequestTimedOut"/>.
/// </summary>
public sealed class KafkaException : Exception
{
    /// <summary>An error with a text of its own, or with the text of its code.</summary>
    public KafkaException(ErrorCode code, string? detail = null, Exception? inner = null)
        : base(detail ?? code.Describe(), inner) => Code = code;

    /// <summary>The protocol's code.</summary>
    public ErrorCode Code { get; }

    /// <summary>True when the answer is missing, so that what was asked for may have been done. Who asks again may have it done
    /// twice.</summary>
    public bool IsOutcomeUnknown { get; init; }

    /// <summary>True when the same request may succeed later, perhaps at another broker.</summary>
    public bool IsRetriable => Code.IsRetriable() && !IsClientClosed;

    /// <summary>True if the client was closed before the call had a connection.</summary>
    internal bool IsClientClosed { get; init; }

    /// <summary>True when a broker does not let this client in, or is not trusted by it.</summary>
    internal bool IsRefusedLogin => Code is ErrorCode.SaslAuthenticationFailed or ErrorCode.UnsupportedSaslMechanism or ErrorCode.IllegalSaslState;

    /// <summary>Throws when <paramref name="code"/> is an error. <paramref name="what"/> begins the message.</summary>
    public static void ThrowIfError(ErrorCode code, string what, string? detail = null)
    {
        if (code != ErrorCode.None)
            throw For(code, what, detail);
    }

    internal static KafkaException For(ErrorCode code, string what, string? detail = null) =>
        new(code, $"{what}: {(string.IsNullOrEmpty(detail) ? code.Describe() : detail)} ({code.KafkaName()})");
}
