using Microsoft.AspNetCore.Http.Metadata;

namespace Platform.Api.Http;

/// <summary>
/// Says which value of a query is of the wrong type. The generated binding refuses such a request without a word when the
/// parameter is optional.
/// </summary>
internal static class QueryProblem
{
    /// <summary>A sentence, or null when every value can be read.</summary>
    public static string? Explain(HttpContext context)
    {
        foreach (var parameter in context.GetEndpoint()?.Metadata.GetOrderedMetadata<IParameterBindingMetadata>() ?? [])
        {
            var query = parameter.ParameterInfo.GetCustomAttributes(inherit: false).OfType<IFromQueryMetadata>()
                .FirstOrDefault();
            var name = query?.Name ?? parameter.Name;
            // A missing list is an empty one, although the binding does not call it optional.
            var isRequired = query is not null && !parameter.IsOptional
                && !parameter.ParameterInfo.ParameterType.IsArray;
            if (isRequired && !context.Request.Query.ContainsKey(name))
                return $"The query parameter {name} is required.";
            if (context.Request.Query[name].ToString() is { Length: > 0 } text
                && Expected(parameter.ParameterInfo.ParameterType, text) is { } expected)
                return $"{name} is '{text}', but must be {expected}.";
        }
        return null;
    }

    private static string? Expected(Type type, string text)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        return type == typeof(bool) && !bool.TryParse(text, out _) ? "true or false"
            : type == typeof(int) && !int.TryParse(text, out _) ? "a 32-bit integer"
            : type == typeof(long) && !long.TryParse(text, out _) ? "an integer" : null;
    }
}
