using Platform.Api.Http;
using Platform.Api.Security;

namespace Platform.Api.RestProxy.V3;

/// <summary>The checks of the admin routes that the brokers cannot make.</summary>
internal static class AdminAccess
{
    private const int NotAuthorized = 40301;

    /// <summary>
    /// An anonymous caller acts as the proxy's own principal, so an upgrade must not enable these changes for it.
    /// </summary>
    public static RouteGroupBuilder RejectAnonymousChanges(this RouteGroupBuilder routes) =>
        routes.AddEndpointFilter(static (invocation, next) =>
        {
            var method = invocation.HttpContext.Request.Method;
            if (!HttpMethods.IsGet(method) && !HttpMethods.IsHead(method))
                RejectAnonymous(invocation.HttpContext);
            return next(invocation);
        });

    public static void RejectAnonymous(HttpContext context)
    {
        var options = context.RequestServices.GetRequiredService<ApiOptions>();
        if (options.Authentication != AuthenticationMethods.None || options.AllowsAnonymousAdmin)
            return;
        throw new ProblemException(NotAuthorized, "This route changes the cluster, and the REST proxy has no "
            + $"authentication. Set authentication.method, or {ApiOptions.AnonymousAdminConfig}=true.");
    }

    /// <summary>For responses that the brokers would filter, or give to every principal.</summary>
    public static Task RequireDescribeAsync(HttpContext context) => RequireAsync(context, AclOperation.Describe);

    /// <summary>Also for work that the balancer does on the caller's behalf, with the broker's principal.</summary>
    public static async Task RequireAsync(HttpContext context, AclOperation operation)
    {
        var rights = context.RequestServices.GetRequiredService<CallerRights>();
        if (!(await rights.OfClusterAsync(context.RequestAborted)).Contains(operation))
            throw new ProblemException(NotAuthorized, $"Not authorized. Grant the caller {operation} on the cluster.");
    }
}
