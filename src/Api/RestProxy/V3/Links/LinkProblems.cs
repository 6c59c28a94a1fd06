using Platform.Api.Http;

namespace Platform.Api.RestProxy.V3.Links;

/// <summary>The errors of the routes for cluster links.</summary>
internal static class LinkProblems
{
    public static ProblemException NotFound(string link) =>
        new(StatusCodes.Status404NotFound, $"The link {link} does not exist.");

    public static ProblemException MirrorNotFound(string link, string topic) =>
        new(40403, $"The link {link} has no mirror topic {topic}.");

    public static ProblemException NoWorker(string cause = "The proxy has no Connect worker") => new(
        StatusCodes.Status503ServiceUnavailable,
        $"{cause}. A link runs on Kafka Connect, so check the proxy's connect.url.");
}
