using Microsoft.Extensions.Logging.Abstractions;
using Platform.Api.SchemaRegistry.Registration;
using Platform.Api.SchemaRegistry.Storage;
using Platform.Serialization.Schemas;

namespace Platform.Api.Tests.SchemaRegistry.Storage;

/// <summary>A registry without HTTP and without a cluster.</summary>
internal sealed class MemoryRegistry : IDisposable
{
    public MemoryRegistry()
    {
        Log = new MemorySchemaLog(Replay(Store));
        Registry = new RegistryReader(Store, new SchemaParser(Store));
        Writer = new RegistryWriter(Registry, Log, new ApiOptions { BootstrapServers = "" });
    }

    public SchemaStore Store { get; } = new();

    public MemorySchemaLog Log { get; }

    public RegistryReader Registry { get; }

    public RegistryWriter Writer { get; }

    public static SchemaStoreReplay Replay(SchemaStore store) =>
        new(store, new AssociationStore(), new SchemaChangeFeed(), new ChangeIndex(), NullLogger<SchemaStoreReplay>.Instance);

    public Task<StoredSchema> RegisterAsync(string subject, string schema, params SchemaReference[] references) =>
        Writer.RegisterAsync(subject, new RegisterSchemaRequest(schema, References: references), default, default);

    public Task SetModeAsync(string key, RegistryMode? mode) => Writer.SetModeAsync(key, mode, force: false, default);

    /// <summary>Deletes a subject softly and then, when asked for, for good.</summary>
    public async Task DeleteAsync(string subject, bool permanent = false)
    {
        await Writer.DeleteSubjectAsync(subject, permanent: false, default);
        if (permanent)
            await Writer.DeleteSubjectAsync(subject, permanent: true, default);
    }

    /// <summary>What another registry would know that reads the compacted topic.</summary>
    public SchemaStore AfterRestart()
    {
        var store = new SchemaStore();
        Log.ReplayCompacted(Replay(store));
        return store;
    }

    public void Dispose() => Writer.Dispose();
}
