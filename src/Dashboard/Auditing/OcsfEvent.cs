using System.Text.Json.Serialization;

namespace Platform.Dashboard.Auditing;

/// <summary>
/// An entry of the audit in the form of the Open Cybersecurity Schema Framework, which security tools read: of its classes API Activity (6003) and
/// Authentication (3002) what they require, and what tells who did what.
/// </summary>
internal sealed record OcsfEvent
{
    public const int ApiActivity = 6003;
    public const int Authentication = 3002;

    private const int ClassesInCategory = 1000;

    [JsonPropertyName("class_uid")]
    public required int ClassUid { get; init; }

    [JsonPropertyName("category_uid")]
    public int CategoryUid => ClassUid / ClassesInCategory;

    [JsonPropertyName("activity_id")]
    public required int ActivityId { get; init; }

    [JsonPropertyName("type_uid")]
    public int TypeUid => (ClassUid * 100) + ActivityId;

    [JsonPropertyName("severity_id")]
    public int SeverityId { get; init; } = 1;

    /// <summary>Milliseconds since 1970.</summary>
    public required long Time { get; init; }

    public OcsfMetadata Metadata { get; init; } = new();

    /// <summary>Who did it. A sign-in has <see cref="User"/> instead.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public OcsfActor? Actor { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public OcsfNamed? User { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public OcsfApi? Api { get; init; }

    /// <summary>The console that somebody signs in to.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public OcsfNamed? Service { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<OcsfNamed>? Resources { get; init; }

    [JsonPropertyName("src_endpoint")]
    public required OcsfEndpoint Source { get; init; }

    /// <summary>1 when it was done, 2 when it failed or was refused.</summary>
    [JsonPropertyName("status_id")]
    public int StatusId { get; init; } = 1;

    /// <summary>Why it failed.</summary>
    [JsonPropertyName("status_detail")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? StatusDetail { get; init; }

    /// <summary>How often it happened, where many are told as one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Count { get; init; }

    /// <summary>The fields of a node's entry that OCSF lacks. Null for the dashboard's entries.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public OcsfNodeFields? Unmapped { get; init; }
}

/// <param name="NodeId">The node that recorded the entry.</param>
/// <param name="ClientId">The client id; null for an entry that marks a gap.</param>
/// <param name="Details">The requested values.</param>
/// <param name="IsDashboard">True if the request had the dashboard's principal and client id.</param>
internal sealed record OcsfNodeFields(
    [property: JsonPropertyName("node_id")] int NodeId,
    [property: JsonPropertyName("client_id")] string? ClientId,
    string? Details,
    [property: JsonPropertyName("is_dashboard")] bool IsDashboard);

internal sealed record OcsfNamed(string Name);

internal sealed record OcsfActor(OcsfNamed User);

/// <param name="Operation">What was done, in words.</param>
/// <param name="Service">The cluster.</param>
internal sealed record OcsfApi(string Operation, OcsfNamed Service);

internal sealed record OcsfEndpoint
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Ip { get; init; }

    /// <summary>Stands where no address is known, since one of both is required.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Name { get; init; }
}

internal sealed record OcsfMetadata
{
    public string Version { get; init; } = "1.3.0";

    public OcsfProduct Product { get; init; } = new();
}

internal sealed record OcsfProduct
{
    public string Name { get; init; } = "Platform console";

    [JsonPropertyName("vendor_name")]
    public string VendorName { get; init; } = "Platform";
}
