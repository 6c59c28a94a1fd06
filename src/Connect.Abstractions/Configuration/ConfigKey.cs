using System.Reflection;

namespace Platform.Connect;

/// <summary>The type of a config, as the REST API reports it.</summary>
public enum ConfigType
{
    /// <summary>Text.</summary>
    String,

    /// <summary><c>true</c> or <c>false</c>.</summary>
    Boolean,

    /// <summary>A 16-bit integer.</summary>
    Short,

    /// <summary>A 32-bit integer.</summary>
    Int,

    /// <summary>A 64-bit integer.</summary>
    Long,

    /// <summary>A floating-point number.</summary>
    Double,

    /// <summary>Items separated by commas.</summary>
    List,

    /// <summary>The name of a plugin.</summary>
    Class,

    /// <summary>A secret. The worker keeps it out of logs, traces and validation results.</summary>
    Password,
}

/// <summary>How prominently a form shows a config.</summary>
public enum Importance
{
    /// <summary>Most users set it.</summary>
    High,

    /// <summary>Some users set it.</summary>
    Medium,

    /// <summary>Few users set it.</summary>
    Low,
}

/// <summary>Declares a config: its name, type, default and documentation. Validation, forms and <see cref="Config.Get{T}"/> all use this declaration.</summary>
public abstract partial record ConfigKey
{
    private protected ConfigKey(string name, ConfigType type, string documentation)
    {
        Name = name;
        Type = type;
        Documentation = documentation;
    }

    /// <summary>The name.</summary>
    public string Name { get; init; }

    /// <summary>The type.</summary>
    public ConfigType Type { get; init; }

    /// <summary>One or two sentences for users.</summary>
    public string Documentation { get; init; }

    /// <summary>The default, as a user would write it.</summary>
    public string? Default { get; init; }

    /// <summary>Whether the config must be set.</summary>
    public bool IsRequired { get; init; }

    /// <summary>Other names of the config. <see cref="Name"/> wins if both are set.</summary>
    public IReadOnlyList<string> Aliases { get; init; } = [];

    /// <summary>The values that a form offers.</summary>
    public IReadOnlyList<string> Choices { get; init; } = [];

    /// <summary>The section of a form.</summary>
    public string? Group { get; init; }

    /// <summary>How prominently a form shows the config. A required config always counts as <see cref="Importance.High"/>.</summary>
    public Importance Importance { get; init; } = Importance.Medium;

    /// <summary>Lists the keys in the static fields of a type and of its base types, in the order of their declaration.</summary>
    public static IReadOnlyList<ConfigKey> DeclaredIn(Type type)
    {
        const BindingFlags Declared = BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;
        var own = type.GetFields(Declared).Where(field => field.FieldType.IsAssignableTo(typeof(ConfigKey)))
            .OrderBy(field => field.MetadataToken).Select(field => (ConfigKey)field.GetValue(null)!);
        return type.BaseType is null ? [.. own] : [.. DeclaredIn(type.BaseType), .. own];
    }

    /// <summary>Creates the error for a value of this config, in the words of Apache Kafka. The value of a password is left out.</summary>
    public ConfigException Invalid(string? value, string reason) =>
        new(Name, $"Invalid value {(Type == ConfigType.Password ? Config.Mask : value)} for configuration {Name}: {reason}");

    /// <summary>Parses the config and discards the result.</summary>
    /// <exception cref="ConfigException">The value is missing or invalid.</exception>
    internal abstract void Check(Config config);
}

/// <summary>A config whose value is a <typeparamref name="T"/>.</summary>
public sealed record ConfigKey<T> : ConfigKey
{
    private readonly Func<string?, T> _parse;

    /// <summary>Declares a config with its own parser.</summary>
    /// <param name="name">The name.</param>
    /// <param name="type">The type that the REST API reports.</param>
    /// <param name="documentation">One or two sentences for users.</param>
    /// <param name="parse">Gets the trimmed text, or null if the config is not set and has no default. A <see cref="FormatException"/> or
    /// <see cref="ArgumentException"/> rejects the value with its message.</param>
    public ConfigKey(string name, ConfigType type, string documentation, Func<string?, T> parse)
        : base(name, type, documentation) => _parse = parse;

    /// <summary>Adds a step that checks or converts the value. It rejects a value with a <see cref="FormatException"/>.</summary>
    public ConfigKey<TResult> Select<TResult>(Func<T, TResult> convert) => new(Name, Type, Documentation, text => convert(_parse(text)))
    {
        Default = Default,
        IsRequired = IsRequired,
        Aliases = Aliases,
        Choices = Choices,
        Group = Group,
        Importance = Importance,
    };

    /// <summary>Returns a copy that also has these names.</summary>
    public ConfigKey<T> WithAliases(params string[] aliases) => this with { Aliases = aliases };

    /// <summary>Returns a copy that a form shows more or less prominently.</summary>
    public ConfigKey<T> WithImportance(Importance importance) => this with { Importance = importance };

    internal T Read(Config config)
    {
        var text = config.TextOf(this);
        // Scripts and forms write an empty value for a config that they do not set. Only text can be meant to be empty.
        var canBeEmpty = Type is ConfigType.String or ConfigType.List or ConfigType.Password && Choices.Count == 0;
        if (text is null || (text.Length == 0 && !canBeEmpty))
            text = Default;
        if (IsRequired && text is null)
            throw new ConfigException(Name, $"Missing required configuration \"{Name}\" which has no default value.");
        if (IsRequired && text!.Length == 0)
            throw Invalid(text, "String may not be empty");
        try
        {
            return _parse(text);
        }
        catch (Exception error) when (error is FormatException or ArgumentException)
        {
            throw Invalid(text, error.Message);
        }
    }

    internal override void Check(Config config) => Read(config);
}
