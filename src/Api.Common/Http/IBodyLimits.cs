namespace Platform.Api.Http;

/// <summary>Says how large a body may be that is larger than most. Asked for those alone, since the answer takes a question to the cluster.</summary>
internal interface IBodyLimits
{
    /// <summary>Bytes that the body of a request may have.</summary>
    ValueTask<int> MaxBytesAsync(HttpContext context);
}
