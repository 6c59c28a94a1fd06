using Platform.Client.Security.Sasl;

namespace Platform.Client.Network;

/// <summary>Exchanges the tokens of one login.</summary>
internal static class SaslLogin
{
    /// <summary>Logs in, and returns for how many ms that is good; 0 for ever.</summary>
    /// <exception cref="KafkaException">The broker refuses, or is not the one that it should be.</exception>
    public static async Task<long> RunAsync(
        BrokerConnection connection, ISaslCredential credential, ISaslClient client, CancellationToken cancellation)
    {
        var offer = await connection.SendForLoginAsync(new SaslHandshakeRequest { Mechanism = credential.Mechanism }, cancellation);
        if (offer.ErrorCode != ErrorCode.None)
            throw Refused(connection, credential, offer.ErrorCode, offer.ErrorCode == ErrorCode.UnsupportedSaslMechanism
                ? $"the broker enables only {string.Join(", ", offer.Mechanisms)} (sasl.mechanism)" : null);
        SaslAuthenticateResponse? answer = null;
        for (var token = client.Answer([]); token is not null; token = client.Answer(answer.AuthBytes))
        {
            answer = await connection.SendForLoginAsync(new SaslAuthenticateRequest { AuthBytes = token }, cancellation);
            if (answer.ErrorCode != ErrorCode.None)
                throw Refused(connection, credential, answer.ErrorCode, answer.ErrorMessage);
        }
        return answer?.SessionLifetimeMs ?? 0;
    }

    private static KafkaException Refused(BrokerConnection connection, ISaslCredential credential, ErrorCode code, string? why) =>
        KafkaException.For(code, $"{connection.Endpoint} rejected authentication with {credential}", why);
}
