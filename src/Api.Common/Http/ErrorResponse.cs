using System.ComponentModel;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Platform.Api.Http;

[Description("The body of every error response.")]
internal sealed record ErrorResponse(
    [property: Description("Confluent's error code: the HTTP status, optionally followed by two more digits.")]
    [property: JsonPropertyName("error_code")] int ErrorCode,
    [property: Description("A description of the error and its remedy.")]
    [property: JsonPropertyName("message")] string Message);

[JsonSerializable(typeof(ErrorResponse))]
internal sealed partial class ErrorJson : JsonSerializerContext;

internal static class ErrorText
{
    public static readonly JsonTypeInfo<ErrorResponse> Readable = SurfaceJson.Readable(ErrorJson.Default).TypeOf<ErrorResponse>();
}
