using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Platform.Api.Http;

/// <summary>The body of every error response.</summary>
/// <param name="ErrorCode">Confluent's error code: the HTTP status, optionally followed by two more digits.</param>
/// <param name="Message">A description of the error and its remedy.</param>
internal sealed record ErrorResponse(
    [property: JsonPropertyName("error_code")] int ErrorCode,
    [property: JsonPropertyName("message")] string Message);

[JsonSerializable(typeof(ErrorResponse))]
internal sealed partial class ErrorJson : JsonSerializerContext;

internal static class ErrorText
{
    public static readonly JsonTypeInfo<ErrorResponse> Readable = SurfaceJson.Readable(ErrorJson.Default).TypeOf<ErrorResponse>();
}
