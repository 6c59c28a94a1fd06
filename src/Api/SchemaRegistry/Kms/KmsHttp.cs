using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Platform.Api.Http;

namespace Platform.Api.SchemaRegistry.Kms;

/// <summary>Services that are called by plain HTTP and JSON.</summary>
internal static class KmsHttp
{
    /// <summary>Answers hold a key of at most some hundred bytes, or an error.</summary>
    public const int MaxAnswerBytes = 256 * 1024;

    /// <summary>Posts an object and gives a text out of the answer.</summary>
    /// <param name="http">Carries the request.</param>
    /// <param name="address">Where to.</param>
    /// <param name="headers">Credentials and the like.</param>
    /// <param name="body">What to post.</param>
    /// <param name="path">Names that lead to the wanted text.</param>
    /// <param name="cancellation">Ends the call.</param>
    /// <exception cref="KmsException">There is no such answer.</exception>
    public static async Task<string> PostAsync(HttpClient http, Uri address, IReadOnlyDictionary<string, string?> headers,
        JsonObject body, string[] path, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, address);
        request.Content = new StringContent(body.ToJsonString(), Encoding.UTF8, MediaTypes.Json);
        foreach (var (name, value) in headers)
        {
            if (value is not null && !request.Headers.TryAddWithoutValidation(name, value))
                throw new KmsException($"the value for {name} cannot be sent in a header", "Correct it in kmsProps");
        }
        try
        {
            using var answer = await http.SendAsync(request, cancellation);
            var text = await answer.Content.ReadAsStringAsync(cancellation);
            return answer.IsSuccessStatusCode ? Find(text, path) : throw Failed(answer.StatusCode, text);
        }
        catch (HttpRequestException error)
        {
            throw new KmsException($"{address.GetLeftPart(UriPartial.Authority)} cannot be reached",
                "Check the URL, and that the registry can reach it", quote: error.Message);
        }
    }

    private static string Find(string text, string[] path)
    {
        try
        {
            var found = JsonElement.Parse(text);
            foreach (var name in path)
                found = found.GetProperty(name);
            return found.GetString()!;
        }
        catch (Exception error) when (error is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            throw new KmsException($"its response has no {string.Join('.', path)}", "Check that the URL points to the service");
        }
    }

    private static KmsException Failed(HttpStatusCode status, string text)
    {
        var isDenied = status is HttpStatusCode.Forbidden or HttpStatusCode.Unauthorized;
        return new KmsException($"it returned {(int)status}", isDenied
            ? "Allow the registry to encrypt and decrypt with this key, or set other credentials"
            : "Check the key id", isDenied, text);
    }
}
