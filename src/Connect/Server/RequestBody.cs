using Platform.Api.Http;

namespace Platform.Connect.Server;

/// <summary>Reads the body of a request to the Connect API.</summary>
internal static class RequestBody
{
    /// <param name="context">The request.</param>
    /// <param name="read">Converts the JSON. A <see cref="FormatException"/> rejects the request with its message.</param>
    public static async Task<T> ReadAsync<T>(HttpContext context, Func<JsonElement, T> read)
    {
        // Any web page can send a body of another type, or of none, without the browser asking the worker first.
        if (!context.Request.HasJsonContentType())
            throw ConnectMiddleware.UnsupportedMediaType;
        using var document = await JsonBody.ReadDocumentAsync(context);
        try
        {
            return read(document.RootElement);
        }
        catch (FormatException error)
        {
            throw new ProblemException(StatusCodes.Status400BadRequest, error.Message);
        }
    }
}
