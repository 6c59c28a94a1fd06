namespace Platform.Connect;

/// <summary>Marks a public class with a parameterless constructor as a plugin.</summary>
/// <param name="name">The name that configs use, such as the value of <c>connector.class</c>.</param>
/// <param name="aliases">Further full names. A name without its package always works if it is unique.</param>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class PluginAttribute(string name, params string[] aliases) : Attribute
{
    /// <summary>The name that configs use.</summary>
    public string Name { get; } = name;

    /// <summary>Further full names.</summary>
    public IReadOnlyList<string> Aliases { get; } = aliases;

    /// <summary>The version that the REST API reports. The default is the version of the assembly.</summary>
    public string? Version { get; init; }

    /// <summary>A connector's <c>task.class</c>, which only Java workers use. The default is the name with <c>Task</c> in place of <c>Connector</c>.</summary>
    public string? TaskClass { get; init; }
}

/// <summary>A connector, converter, transformation or predicate.</summary>
public abstract class Plugin
{
    /// <summary>The configs of the plugin. The default is the keys in the static fields of its class.</summary>
    public virtual IReadOnlyList<ConfigKey> ConfigKeys => ConfigKey.DeclaredIn(GetType());

    /// <summary>Prefixes of further configs that the plugin reads. The worker logs a warning for each config that no plugin reads.</summary>
    public virtual IReadOnlyList<string> ConfigPrefixes => [];
}
