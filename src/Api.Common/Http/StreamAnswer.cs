namespace Platform.Api.Http;

/// <summary>Answers that go on while somebody reads them.</summary>
internal static class StreamAnswer
{
    /// <summary>Proxies must neither cache nor buffer such an answer; nginx buffers unless a header forbids it.</summary>
    public static void SetStreamHeaders(this HttpResponse response, string contentType)
    {
        response.ContentType = contentType;
        response.Headers.CacheControl = "no-store";
        response.Headers["X-Accel-Buffering"] = "no";
    }
}
