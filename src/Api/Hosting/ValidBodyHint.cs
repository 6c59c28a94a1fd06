using Platform.Api.Http;

namespace Platform.Api.Hosting;

/// <summary>Adds a route's OpenAPI example to its errors for a body of the wrong form.</summary>
internal static class ValidBodyHint
{
    public static async ValueTask<object?> AddAsync(EndpointFilterInvocationContext call, EndpointFilterDelegate next)
    {
        try
        {
            return await next(call);
        }
        catch (ProblemException problem) when (problem.IsWrongBody && HintOf(call.HttpContext) is { } hint)
        {
            throw new ProblemException(problem.ErrorCode, $"{problem.Message.TrimEnd('.')}. {hint}");
        }
    }

    private static string? HintOf(HttpContext context)
    {
        var operation = context.GetEndpoint()?.Metadata.GetMetadata<IEndpointNameMetadata>()?.EndpointName ?? "";
        if (RequestExamples.Of(operation, MediaTypes.Json) is not { } example)
            return null;
        var alternative = operation == "postTopicRecord" ? ", or post the value alone to /values instead of /records" : "";
        return $"Send a body such as {example.ToJsonString()}{alternative}.";
    }
}
