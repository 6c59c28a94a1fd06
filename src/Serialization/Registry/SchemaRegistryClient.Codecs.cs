using System.Collections.Concurrent;
using Platform.Client;
using Platform.Protocol.Records;
using Platform.Serialization.Codecs;
using Platform.Serialization.Schemas;

namespace Platform.Serialization.Registry;

public sealed partial class SchemaRegistryClient
{
    private readonly ConcurrentDictionary<(SchemaTag Tag, string? Subject), RegisteredCodec> _codecsByTag = new();
    private readonly ConcurrentDictionary<(string Subject, int? Version), (RegisteredCodec Codec, long LoadedAt)> _codecsByVersion = new();

    /// <summary>Gets the codec of the schema that a record names (see <see cref="SchemaTag.Read(ReadOnlySpan{byte}, RecordHeaders, string, out int)"/>).
    /// Codecs are cached, and failures are not.</summary>
    /// <param name="tag">The id or GUID.</param>
    /// <param name="subject">Selects the context of an id. Null is the default context.</param>
    /// <param name="cancellation">Cancels the request.</param>
    public ValueTask<RegisteredCodec> GetCodecAsync(SchemaTag tag, string? subject = null, CancellationToken cancellation = default) =>
        _codecsByTag.TryGetValue((tag, subject), out var cached) ? new(cached) : new(LoadCodecAsync(tag, subject, cancellation));

    /// <summary>Gets the codec of a version of a subject, or of the latest if <paramref name="version"/> is null. The latest is cached for
    /// <see cref="SchemaRegistryOptions.LatestCacheTtl"/>.</summary>
    public ValueTask<RegisteredCodec> GetCodecAsync(string subject, int? version = null, CancellationToken cancellation = default)
    {
        if (_codecsByVersion.TryGetValue((subject, version), out var cached)
            && (version > 0 || Options.TimeProvider.GetElapsedTime(cached.LoadedAt) < Options.LatestCacheTtl))
            return new(cached.Codec);
        return new(LoadCodecAsync(subject, version, cancellation));
    }

    /// <summary>Creates the codec of a schema that need not be registered. Its references are resolved in the context of <paramref name="subject"/>.</summary>
    /// <exception cref="SchemaParseException">The schema is invalid.</exception>
    public async Task<SchemaCodec> CreateCodecAsync(SchemaDraft schema, string? subject = null, CancellationToken cancellation = default)
    {
        CallerContext.Leave();
        var references = await new ReferenceResolver(this).ResolveAsync(schema.References, subject, cancellation);
        return SchemaCodec.Parse(schema.SchemaType, schema.Schema, references, isNew: false);
    }

    private async Task<RegisteredCodec> LoadCodecAsync(SchemaTag tag, string? subject, CancellationToken cancellation)
    {
        CallerContext.Leave();
        var schema = await GetSchemaAsync(tag, subject, cancellation);
        var codec = await ParseAsync(schema with { Id = tag.Id ?? schema.Id }, schema.Subject ?? subject, cancellation);
        Store(_codecsByTag, (tag, subject), codec);
        return codec;
    }

    /// <summary>Fetches a version of a subject, whether it is cached or not.</summary>
    internal async Task<RegisteredCodec> LoadCodecAsync(string subject, int? version, CancellationToken cancellation)
    {
        CallerContext.Leave();
        var schema = await GetSchemaAsync(subject, version, includeDeleted: false, cancellation);
        var codec = await ParseAsync(schema, schema.Subject ?? subject, cancellation);
        Store(_codecsByVersion, (subject, version), (codec, Options.TimeProvider.GetTimestamp()));
        return codec;
    }

    private async Task<RegisteredCodec> ParseAsync(RegistrySchema schema, string? subject, CancellationToken cancellation)
    {
        var type = SchemaTypes.OrDefault(schema.SchemaType);
        try
        {
            var codec = await CreateCodecAsync(new SchemaDraft(schema.Schema, type, schema.References ?? []), subject, cancellation);
            return new RegisteredCodec(schema.Id ?? 0, type, schema.Schema, codec);
        }
        catch (SchemaParseException error)
        {
            throw new RegistryException($"the schema cannot be read: {error.Message}", error) { IsNotFound = true };
        }
    }

    private void Store<TKey, TValue>(ConcurrentDictionary<TKey, TValue> cache, TKey key, TValue value) where TKey : notnull
    {
        if (cache.Count >= Options.MaxCachedSchemas)
            cache.Clear();
        cache[key] = value;
    }

    private void EvictSubject(string subject)
    {
        foreach (var key in _codecsByVersion.Keys.Where(key => key.Subject == subject))
            _codecsByVersion.TryRemove(key, out _);
    }
}
