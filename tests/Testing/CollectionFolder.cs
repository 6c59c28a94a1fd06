namespace Platform.Testing;

/// <summary>A temporary directory that only the fixtures and tests of the running test collection share.</summary>
public static class CollectionFolder
{
    private static readonly AsyncLocal<Lazy<TemporaryDirectory>> Current = new();

    public static string Path => Current.Value!.Value.Path;

    /// <summary>Runs a collection, and then deletes its directory.</summary>
    internal static async Task<T> ProvideAsync<T>(Func<Task<T>> runCollection)
    {
        var folder = Current.Value = new Lazy<TemporaryDirectory>(() => new TemporaryDirectory());
        var result = await runCollection();
        if (folder.IsValueCreated)
            folder.Value.Dispose();
        return result;
    }
}
