namespace Platform.Api.Http;

/// <summary>An empty JSON object.</summary>
internal sealed record Empty
{
    public static Empty Value { get; } = new();
}
