using Microsoft.AspNetCore.Mvc.ApiExplorer;

namespace Platform.Api.Http;

/// <summary>An error that an endpoint may answer with, as OpenAPI shows it.</summary>
internal sealed record ErrorExample(ProblemException Problem)
{
    /// <summary>Only requests with a body can get it.</summary>
    public bool IsAboutBody => Problem.Status is StatusCodes.Status413PayloadTooLarge or StatusCodes.Status415UnsupportedMediaType;
}

/// <summary>Marks an endpoint whose successful response is text in any format, whatever its media type.</summary>
internal sealed record UnparsedBody;

/// <summary>Marks an endpoint whose request body can have any media type, and need not be text.</summary>
internal sealed record TakesAnyBody;

/// <summary>What endpoints say of themselves to OpenAPI.</summary>
internal static class EndpointMetadata
{
    /// <summary>Declares an error by an example of it.</summary>
    public static TBuilder WithError<TBuilder>(this TBuilder endpoint, string contentType, ProblemException example)
        where TBuilder : IEndpointConventionBuilder => endpoint.WithMetadata(
            new ProducesResponseTypeMetadata(example.Status, typeof(ErrorResponse), [contentType]), new ErrorExample(example));

    /// <summary>Whose endpoint it is; null for what belongs to none, such as health.</summary>
    public static Surface? SurfaceOf(ApiDescription endpoint) =>
        endpoint.ActionDescriptor.EndpointMetadata.OfType<SurfaceMetadata>().FirstOrDefault()?.Surface;
}
