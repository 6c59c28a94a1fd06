using Platform.Broker.Network;
using Platform.Broker.Security.Authentication;

namespace Platform.Broker.Apis.Security;

/// <summary>SaslAuthenticate (key 36): carries the tokens by which a client shows who it is.</summary>
internal sealed class SaslAuthenticateHandler : IApiHandler<SaslAuthenticateRequest, SaslAuthenticateResponse>
{
    public async ValueTask<SaslAuthenticateResponse?> HandleAsync(SaslAuthenticateRequest request, RequestContext context) =>
        context.Connection.Login is SaslLogin login ? await login.AuthenticateAsync(request.AuthBytes)
            : new SaslAuthenticateResponse { ErrorCode = ErrorCode.IllegalSaslState, ErrorMessage = "SASL is not enabled on this listener" };
}
