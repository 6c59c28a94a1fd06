using Platform.Protocol.Records;

namespace Platform.Serialization.Registry;

/// <summary>Asks a schema registry for schemas.</summary>
internal sealed class RegistryClient(SchemaRegistryOptions options) : IDisposable
{
    private readonly RegistryHttp _http = new(options);

    /// <summary>The schema that a record names.</summary>
    /// <exception cref="RegistryException">The registry has none, or does not answer.</exception>
    public Task<RegistrySchema> GetAsync(SchemaTag tag, CancellationToken cancellation) =>
        GetAsync(tag.Id is { } id ? Invariant($"schemas/ids/{id}") : $"schemas/guids/{tag.Guid}", $"schema {tag}", cancellation);

    /// <summary>A version of a subject; the latest with null.</summary>
    /// <exception cref="RegistryException">The registry has none, or does not answer.</exception>
    public Task<RegistrySchema> GetAsync(string subject, int? version, CancellationToken cancellation) => GetAsync(
        $"subjects/{Uri.EscapeDataString(subject)}/versions/{(version is { } number ? Invariant($"{number}") : "latest")}",
        version is null ? $"schema for the subject {subject}" : Invariant($"version {version} of the subject {subject}"), cancellation);

    public void Dispose() => _http.Dispose();

    private async Task<RegistrySchema> GetAsync(string path, string what, CancellationToken cancellation) =>
        await _http.GetAsync(path, what, RegistryJson.Default.RegistrySchema, cancellation) is { Schema: not null } schema
            ? schema : throw new RegistryException("the schema registry answered without a schema");

    private static string Invariant(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
