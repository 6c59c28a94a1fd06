using System.ComponentModel;

namespace Platform.Api.Http;

[Description("An empty JSON object.")]
internal sealed record Empty
{
    public static Empty Value { get; } = new();
}
