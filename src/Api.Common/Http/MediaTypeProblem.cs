using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Routing.Template;

namespace Platform.Api.Http;

/// <summary>Names the media types that an address takes or answers with. The router refuses others without saying so.</summary>
internal static class MediaTypeProblem
{
    private const string Unsupported = "HTTP 415 Unsupported Media Type";
    private const string NotAcceptable = "HTTP 406 Not Acceptable";

    /// <summary>The answer to a body of a type that is not taken.</summary>
    public static ProblemException ForBody(HttpContext context)
    {
        var sent = context.Request.ContentType is { Length: > 0 } type ? $"'{type}' is not supported here" : "the Content-Type is missing";
        var taken = Taken(context);
        return new(StatusCodes.Status415UnsupportedMediaType,
            taken.Count == 0 ? Unsupported : $"{Unsupported}: {sent}. Send {string.Join(" or ", taken)}, "
                + $"as with curl -H 'Content-Type: {taken[0]}'.");
    }

    /// <summary>The answer to a client that accepts none of the types that there are.</summary>
    public static ProblemException ForAnswer(IEnumerable<string> offered) => new(
        StatusCodes.Status406NotAcceptable, $"{NotAcceptable}: this resource is available as {string.Join(" or ", offered)}.");

    // The endpoint that would have served the request is no longer known, only that there is one.
    private static List<string> Taken(HttpContext context) =>
    [
        .. from endpoint in context.RequestServices.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
           where endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods.Contains(context.Request.Method) == true
               && endpoint.RoutePattern.RawText is { } pattern
               && new TemplateMatcher(TemplateParser.Parse(pattern.TrimStart('/')), []).TryMatch(context.Request.Path, [])
           from type in endpoint.Metadata.GetMetadata<IAcceptsMetadata>()?.ContentTypes ?? []
           group type by type into one
           select one.Key,
    ];
}
