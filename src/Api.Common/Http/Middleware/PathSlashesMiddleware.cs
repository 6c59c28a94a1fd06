namespace Platform.Api.Http.Middleware;

/// <summary>
/// Clients put a base address that ends with a slash and a path that begins with one together. Two slashes further on are
/// something else: the subject with the empty name is between them.
/// </summary>
internal sealed class PathSlashesMiddleware(RequestDelegate next)
{
    private const string Contexts = "/contexts/";

    public Task InvokeAsync(HttpContext context)
    {
        var request = context.Request;
        if (request.Path.Value is { } path)
        {
            var begin = path.StartsWith(Contexts, StringComparison.Ordinal) ? path.IndexOf('/', Contexts.Length) : 0;
            if (begin >= 0 && path.AsSpan(begin).StartsWith("//"))
                request.Path = $"{path[..begin]}/{path[begin..].TrimStart('/')}";
        }
        return next(context);
    }
}
