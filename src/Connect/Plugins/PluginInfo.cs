using System.Reflection;

namespace Platform.Connect.Plugins;

/// <summary>The role of a plugin, in the order in which the REST API lists them.</summary>
internal enum PluginKind
{
    Sink,
    Source,
    Transformation,
    Predicate,
    Converter,
    HeaderConverter,
}

/// <summary>An installed plugin in one of its roles.</summary>
internal sealed record PluginInfo(Type Type, PluginKind Kind, PluginAttribute Declaration)
{
    private const string ConnectorSuffix = "Connector";

    private static readonly (Type Contract, PluginKind Kind)[] Contracts =
    [
        (typeof(SinkConnector), PluginKind.Sink),
        (typeof(SourceConnector), PluginKind.Source),
        (typeof(Transformation), PluginKind.Transformation),
        (typeof(RecordPredicate), PluginKind.Predicate),
        (typeof(Converter), PluginKind.Converter),
        (typeof(IHeaderConverter), PluginKind.HeaderConverter),
    ];

    public string Name => Declaration.Name;

    public string Version => Declaration.Version ?? Type.Assembly.GetName().Version?.ToString(3) ?? "undefined";

    public bool IsConnector => Kind is PluginKind.Sink or PluginKind.Source;

    public string TaskClass => Declaration.TaskClass ?? $"{WithoutSuffix(Name, ConnectorSuffix)}Task";

    public IEnumerable<string> FullNames => Declaration.Aliases.Prepend(Name);

    /// <summary>The names without a package, with and without a suffix such as <c>Connector</c>.</summary>
    public IEnumerable<string> ShortNames =>
        from fullName in FullNames
        let simpleName = fullName[(fullName.LastIndexOf('.') + 1)..]
        from name in (string[])[simpleName, WithoutSuffix(simpleName, IsConnector ? ConnectorSuffix : Kind.ToString())]
        select name;

    public static IEnumerable<PluginInfo> In(Assembly assembly) =>
        from type in assembly.GetExportedTypes()
        where type.IsAssignableTo(typeof(Plugin)) && !type.IsAbstract
        let declaration = type.GetCustomAttribute<PluginAttribute>()
        where declaration is not null
        from contract in Contracts
        where type.IsAssignableTo(contract.Contract)
        select new PluginInfo(type, contract.Kind, declaration);

    public Plugin Create()
    {
        try
        {
            return (Plugin)Activator.CreateInstance(Type)!;
        }
        catch (Exception error) when (error is MissingMethodException or TargetInvocationException)
        {
            throw new ConnectException($"The plugin {Name} cannot be created: {error.GetBaseException().Message}", error);
        }
    }

    private static string WithoutSuffix(string name, string suffix) => name.EndsWith(suffix, StringComparison.Ordinal) ? name[..^suffix.Length] : name;
}
