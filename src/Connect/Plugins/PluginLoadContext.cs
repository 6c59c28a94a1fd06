using System.Reflection;
using System.Runtime.Loader;

namespace Platform.Connect.Plugins;

/// <summary>Loads one plugin with its own versions of its dependencies. It isolates versions, not trust: a plugin runs with the worker's rights.</summary>
internal sealed class PluginLoadContext(string entryAssembly) : AssemblyLoadContext(Path.GetFileName(entryAssembly))
{
    // The plugin API exposes types of these assemblies, so the worker and the plugin must load the same ones.
    private static readonly string[] SharedAssemblies =
    [
        "Platform.Connect.Abstractions", "Platform.Serialization", "Platform.Client", "Platform.Protocol", "Microsoft.Extensions.Logging.Abstractions",
    ];

    private readonly AssemblyDependencyResolver _dependencies = new(entryAssembly);

    protected override Assembly? Load(AssemblyName assemblyName)
    {
        if (SharedAssemblies.Contains(assemblyName.Name))
            return Default.LoadFromAssemblyName(new AssemblyName(assemblyName.Name!));
        return _dependencies.ResolveAssemblyToPath(assemblyName) is { } path ? LoadFromAssemblyPath(path) : null;
    }

    protected override nint LoadUnmanagedDll(string unmanagedDllName) =>
        _dependencies.ResolveUnmanagedDllToPath(unmanagedDllName) is { } path ? LoadUnmanagedDllFromPath(path) : 0;
}
