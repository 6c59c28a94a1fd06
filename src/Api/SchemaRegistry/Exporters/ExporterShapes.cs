namespace Platform.Api.SchemaRegistry.Exporters;

/// <summary>An exporter, which continuously copies schemas to another registry.</summary>
/// <param name="Name">The name of the exporter.</param>
/// <param name="ContextType">AUTO and CUSTOM prefix the subject's context with another context. NONE keeps the context, and DEFAULT uses the
/// default context.</param>
/// <param name="Context">The context to use as the prefix. AUTO generates it.</param>
/// <param name="Subjects">The subjects to export; * is a wildcard. A name without a context is in the default context, and :*: matches every context.</param>
/// <param name="SubjectRenameFormat">The subject name at the destination, with ${subject} for the original name.</param>
/// <param name="KekRenameFormat">The name of a key encryption key in the rules of exported schemas, with ${kek} for the original name.</param>
/// <param name="Config">The URL (schema.registry.url) and credentials of the destination registry.</param>
internal sealed record ExporterReference(
    string? Name, string? ContextType = null, string? Context = null, IReadOnlyList<string>? Subjects = null,
    string? SubjectRenameFormat = null, string? KekRenameFormat = null,
    IReadOnlyDictionary<string, string>? Config = null);

/// <summary>Changes to an exporter. An absent field is unchanged.</summary>
internal sealed record ExporterUpdateRequest(
    string? ContextType = null, string? Context = null, IReadOnlyList<string>? Subjects = null,
    string? SubjectRenameFormat = null, string? KekRenameFormat = null,
    IReadOnlyDictionary<string, string>? Config = null);

/// <summary>The name of the affected exporter.</summary>
internal sealed record ExporterResponse(string Name);

/// <summary>The status of an exporter.</summary>
/// <param name="Name">The name of the exporter.</param>
/// <param name="State">STARTING, RUNNING, PAUSED, or ERROR while it retries after a failure.</param>
/// <param name="Offset">All records before this offset of the schemas topic are exported.</param>
/// <param name="Ts">The time of the last status update, in milliseconds since 1970.</param>
/// <param name="Trace">The last error, or empty.</param>
internal sealed record ExporterStatusResponse(string Name, string State, long Offset, long Ts, string Trace);
