using Platform.Protocol.Records;

namespace Platform.Serialization.Registry;

/// <summary>Throws unless a caller may read one of the subjects.</summary>
internal delegate Task RequireAnySubject(IReadOnlyList<string> subjects, CancellationToken cancellation);

public sealed partial class SchemaRegistryClient
{
    private RequireAnySubject? _requireAny;

    /// <summary>A client for a server that reads schemas on behalf of a caller. It shares the connections but not the caches,
    /// and must not be disposed.</summary>
    internal SchemaRegistryClient RestrictedBy(RequireAnySubject requireAny) => new(Options, _http) { _requireAny = requireAny };

    private Task RequireSubjectAsync(string subject, CancellationToken cancellation) =>
        _requireAny?.Invoke([subject], cancellation) ?? Task.CompletedTask;

    private async Task RequireSchemaAsync(SchemaTag tag, RegistrySchema schema, string? subject, CancellationToken cancellation)
    {
        if (_requireAny is null)
            return;
        IReadOnlyList<SubjectVersion> holders = [];
        if ((tag.Id ?? schema.Id) is { } id)
        {
            var context = subject is not null && SubjectContext.Of(subject) is { } name ? $"&subject={Uri.EscapeDataString(name)}" : "";
            var path = $"schemas/ids/{Number(id)}/versions?deleted=true{context}";
            holders = await GetAsync(path, $"schema {tag}", Json.SubjectVersions, cancellation);
        }
        await _requireAny([.. holders.Select(holder => holder.Subject).Distinct()], cancellation);
    }
}
