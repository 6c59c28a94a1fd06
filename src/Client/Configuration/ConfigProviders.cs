using System.Text.RegularExpressions;

namespace Platform.Client.Configuration;

/// <summary>
/// Replaces <c>${provider:[path:]key}</c> variables in config values, with the providers that <c>config.providers</c> declares.
/// Kafka leaves a variable that it cannot resolve in the value, where the text may become a password. Here it is an error.
/// </summary>
/// <remarks>Providers read files and the environment, so pass only configs from a trusted source.</remarks>
public static partial class ConfigProviders
{
    private const string ProvidersConfig = "config.providers";
    private const string KafkaPackage = "org.apache.kafka.common.config.provider.";
    private const string EnvClass = KafkaPackage + "EnvVarConfigProvider";
    private const string FileClass = KafkaPackage + "FileConfigProvider";
    private const string DirectoryClass = KafkaPackage + "DirectoryConfigProvider";

    // Strimzi's provider predates Kafka's and is still common in configs.
    private const string StrimziEnvClass = "io.strimzi.kafka.EnvVarConfigProvider";

    private static readonly Dictionary<string, string> ClassesByUsualName = new(StringComparer.Ordinal)
    {
        ["env"] = EnvClass,
        ["file"] = FileClass,
        ["directory"] = DirectoryClass,
    };

    /// <summary>
    /// Returns the configs with every variable replaced. The last value of a repeated name wins. A provider's value is
    /// never searched for more variables.
    /// </summary>
    /// <exception cref="FormatException">A variable cannot be resolved. The message lists each one and contains no value.</exception>
    public static IReadOnlyDictionary<string, string> Resolve(IEnumerable<KeyValuePair<string, string>> configs)
    {
        var originals = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, value) in configs)
            originals[name] = value;

        var resolved = new Dictionary<string, string>(StringComparer.Ordinal);
        var problems = new List<string>();
        foreach (var (name, value) in originals)
        {
            try
            {
                CheckClosed(value, originals);
                resolved[name] = Variable().Replace(value, variable => ValueOf(variable, originals));
            }
            catch (FormatException error)
            {
                problems.Add($"{name}: {error.Message}");
            }
        }
        return problems.Count == 0 ? resolved : throw new FormatException(string.Join(Environment.NewLine, problems));
    }

    /// <summary>Replaces the variables of the providers that <paramref name="providers"/> declares, and leaves all others in the value.</summary>
    /// <exception cref="FormatException">A declared provider cannot resolve its variable.</exception>
    internal static string ResolveDeclared(string value, Dictionary<string, string> providers)
    {
        CheckClosed(value, providers);
        var declared = Declared(providers);
        return Variable().Replace(value, variable =>
        {
            var provider = variable.Groups["provider"].Value;
            // ${env:...} and ${file:...} are meant for a provider even if none is declared, and must not become a password.
            return declared.Contains(provider) || ClassesByUsualName.ContainsKey(provider) ? ValueOf(variable, providers) : variable.Value;
        });
    }

    /// <summary>True for <c>config.providers</c> and the configs of each provider.</summary>
    internal static bool Covers(string name) => name.StartsWith(ProvidersConfig, StringComparison.Ordinal);

    /// <summary>True when the configs declare providers.</summary>
    internal static bool AreDeclaredIn(IEnumerable<KeyValuePair<string, string>> configs) =>
        configs.Any(config => config.Key == ProvidersConfig);

    private static string[] Declared(Dictionary<string, string> configs) =>
        configs.GetValueOrDefault(ProvidersConfig, "").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    private static void CheckClosed(string value, Dictionary<string, string> configs)
    {
        var literalText = Variable().Replace(value, "");
        if (Array.Find(Declared(configs), provider => literalText.Contains($"${{{provider}:", StringComparison.Ordinal)) is { } unclosed)
            throw new FormatException($"cannot resolve ${{{unclosed}:...: the closing brace is missing");
    }

    private static string ValueOf(Match variable, Dictionary<string, string> configs)
    {
        try
        {
            var provider = Create(variable.Groups["provider"].Value, configs);
            // Editors and `echo` end a secret with a line break, which is never meant to be part of it.
            return provider.Get(variable.Groups["path"].Value, variable.Groups["key"].Value).TrimEnd('\r', '\n');
        }
        catch (Exception error) when (error is FormatException or IOException or UnauthorizedAccessException)
        {
            throw new FormatException($"cannot resolve {variable.Value}: {error.Message}", error);
        }
    }

    private static IConfigProvider Create(string name, Dictionary<string, string> configs)
    {
        if (!Declared(configs).Contains(name))
            throw new FormatException($"the config provider '{name}' is not declared; add it to {ProvidersConfig}");

        var classConfig = $"{ProvidersConfig}.{name}.class";
        var className = configs.GetValueOrDefault(classConfig)?.Trim() ?? ClassesByUsualName.GetValueOrDefault(name);
        return className switch
        {
            EnvClass or StrimziEnvClass => new EnvVarConfigProvider(Parameter(EnvVarConfigProvider.AllowlistParameter)),
            FileClass => new FileConfigProvider(new AllowedPaths(Parameter(AllowedPaths.Parameter))),
            DirectoryClass => new DirectoryConfigProvider(new AllowedPaths(Parameter(AllowedPaths.Parameter))),
            _ => throw new FormatException($"set {classConfig} to a supported config provider: {EnvClass}, {FileClass} or {DirectoryClass}"),
        };

        string? Parameter(string parameter) => OnlyParameter($"{ProvidersConfig}.{name}.param.", parameter, configs);
    }

    // Each provider has one parameter, which restricts it. A misspelled one would leave the provider unrestricted.
    private static string? OnlyParameter(string prefix, string parameter, Dictionary<string, string> configs)
    {
        if (configs.Keys.FirstOrDefault(key => key.StartsWith(prefix, StringComparison.Ordinal) && key != prefix + parameter) is { } unknown)
            throw new FormatException($"{unknown} is not a parameter of the provider; rename it to {prefix}{parameter}, or remove it");
        return configs.GetValueOrDefault(prefix + parameter)?.Trim();
    }

    // The path ends at its first colon, as in Kafka, unless that colon belongs to a Windows drive letter.
    [GeneratedRegex(@"\$\{(?<provider>[\w.-]+):(?:(?<path>(?:[A-Za-z]:[\\/])?[^}:]*):)?(?<key>[^}]*)\}")]
    private static partial Regex Variable();
}
