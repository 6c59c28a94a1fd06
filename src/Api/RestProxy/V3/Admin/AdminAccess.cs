using Platform.Api.Http;
using Platform.Api.Security;

namespace Platform.Api.RestProxy.V3.Admin;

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
            var context = invocation.HttpContext;
            var options = context.RequestServices.GetRequiredService<ApiOptions>();
            var isRead = HttpMethods.IsGet(context.Request.Method) || HttpMethods.IsHead(context.Request.Method);
            if (isRead || options.Authentication != AuthenticationMethods.None || options.AllowsAnonymousAdmin)
                return next(invocation);
            throw new ProblemException(NotAuthorized, "This route changes the cluster, and the REST proxy has no "
                + $"authentication. Set authentication.method, or {ApiOptions.AnonymousAdminConfig}=true.");
        });

    /// <summary>For responses that the brokers would filter, or give to every principal.</summary>
    public static async Task RequireDescribeAsync(HttpContext context)
    {
        var rights = context.RequestServices.GetRequiredService<CallerRights>();
        if (!(await rights.OfClusterAsync(context.RequestAborted)).Contains(AclOperation.Describe))
            throw new ProblemException(NotAuthorized, "Not authorized. Grant the caller Describe on the cluster.");
    }
}
