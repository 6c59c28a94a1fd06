using System.Collections.Concurrent;
using Platform.Connectors.S3;

namespace Platform.Connectors.Tests.S3;

/// <summary>The responses of a store whose permissions and support for If-None-Match a test chooses.</summary>
internal sealed class StoreMock
{
    private readonly Dictionary<string, string?> _owners = [];

    public ConcurrentDictionary<string, string> Objects { get; } = [];

    /// <summary>412 applies the condition, 200 ignores it, and 501 rejects it.</summary>
    public int ConditionStatus { get; init; } = 412;

    public bool MayRead { get; set; } = true;

    public bool MayDelete { get; init; } = true;

    /// <summary>All objects, in the order of their paths.</summary>
    public string Content =>
        string.Concat(Objects.OrderBy(entry => entry.Key, StringComparer.Ordinal).Select(entry => entry.Value));

    public (int Status, string Body) Respond(RecordingServer.Request request)
    {
        var exists = Objects.ContainsKey(request.Path);
        if (request.Method == "DELETE")
            return MayDelete && Objects.TryRemove(request.Path, out _) ? (200, "") : (403, "");
        if (request.Method != "PUT" && !MayRead)
            return (403, request.Method == "GET" ? "<Error><Code>AccessDenied</Code></Error>" : "");
        if (request.Method == "HEAD")
        {
            if (_owners.GetValueOrDefault(request.Path) is { } owner)
                request.ResponseHeaders[ObjectOwner.Header] = owner;
            return (exists ? 200 : 404, "");
        }
        if (request.Headers["If-None-Match"] == "*" && (ConditionStatus == 501 || (ConditionStatus == 412 && exists)))
            return (ConditionStatus, "");
        Objects[request.Path] = request.Body;
        _owners[request.Path] = request.Headers[ObjectOwner.Header];
        return (200, "");
    }
}
