using System.Text.RegularExpressions;

namespace Platform.Cluster.Configuration;

/// <summary>
/// Finds configs that are invalid, unsupported or unknown. An invalid config stops the start, and so does one that would have
/// protected the node. The others cause a warning: an unknown config may belong to a plugin, and Kafka accepts it.
/// </summary>
internal sealed partial class SettingsCheck
{
    // Nobody else has such settings, and some of them are promises about data: a slip must not pass for a plug-in's.
    private const string OwnPrefix = "platform.";

    private static readonly string[] SecretWords = ["secret", "password", "token", "jaas", "credential"];

    private readonly IReadOnlyDictionary<string, string> _configs;
    private readonly ICollection<string> _warnings;
    private readonly List<ConfigProblem> _problems = [];
    private readonly List<string> _unsupportedAtDefault = [];

    private SettingsCheck(IReadOnlyDictionary<string, string> configs, ICollection<string> warnings)
    {
        _configs = configs;
        _warnings = warnings;
    }

    public static List<ConfigProblem> Check(IReadOnlyDictionary<string, string> configs, ICollection<string> warnings)
    {
        var check = new SettingsCheck(configs, warnings);
        foreach (var (name, value) in configs)
            check.Check(name, value);
        check.CheckAuthorizer();
        // Kafka's sample files spell out many defaults, so one line covers them all.
        if (check._unsupportedAtDefault.Count > 0)
            warnings.Add($"these configs have no effect on this broker and can be removed: {string.Join(", ", check._unsupportedAtDefault)}");
        return check._problems;
    }

    /// <summary>The value of an unknown config for a message; null when it may be a secret under a misspelled name.</summary>
    public static string? Printable(string name, string value) => MayBeSecret(name) ? null : value;

    private static bool MayBeSecret(string name) =>
        SecretWords.Any(word => name.Contains(word, StringComparison.OrdinalIgnoreCase));

    private void Check(string name, string value)
    {
        if (MayBeSecret(name) && ShellVariable().IsMatch(value))
            _warnings.Add($"{name} contains ${{NAME}}, which is taken literally; to read an environment variable, "
                + $"set {BrokerConfigs.ConfigProviders.Name}=env and write ${{env:NAME}}");

        if ((BrokerConfigs.Find(name) ?? ListenerSettings.KeyOf(name)) is { } key)
            CheckDeclared(key, name, value);
        else if (ConfigOverrides.IsProviderConfig(name) || ProtectiveConfigs.IsBuiltIn(name, value))
            return;
        else if (ProtectiveConfigs.WhyUnsafeToIgnore(name, value) is { } danger)
            _problems.Add(new ConfigProblem(name, value, danger));
        else if (IsOnlyAuthorizerForListener(name))
            _problems.Add(new ConfigProblem(name, value,
                $"cannot be set for one listener, so no ACL would apply. Rename it to {BrokerConfigs.AuthorizerClassName.Name}"));
        else if (KnownKafkaKeys.Contains(name, out var reason))
            WarnUnsupported(KnownKafkaKeys.Find(name), name, value, reason);
        else if (JvmOptions.ReplacementOf(name) is { } replacement)
            CheckJvmProperty(name, value, replacement);
        else
            CheckUnknown(name, value);
    }

    private void CheckDeclared(ConfigKey key, string name, string value)
    {
        if (!key.Validate(value, out var problem))
            _problems.Add(problem with { Key = name });
        else if (key == BrokerConfigs.SuperUsers && SuperUsers.Parse(value, out var bad).Count > 0 && bad is not null)
            _problems.Add(new ConfigProblem(key.Name, value,
                $"contains '{bad}', which is not a principal. Use type:name, such as User:alice, and separate principals with semicolons"));
        else if (key.NoEffect is { } reason)
            WarnUnsupported(key, name, value, reason);
    }

    private void CheckJvmProperty(string name, string value, string replacement)
    {
        if (JvmOptions.ChecksRevocation(name, value))
            _problems.Add(new ConfigProblem(name, value,
                $"is not supported, and revoked certificates would be accepted. Remove it from KAFKA_OPTS and {replacement}"));
        else
            _warnings.Add($"{name} in KAFKA_OPTS has no effect: {replacement} instead");
    }

    private bool HasAuthorizer => _configs.GetValueOrDefault(BrokerConfigs.AuthorizerClassName.Name) is { Length: > 0 };

    private bool IsOnlyAuthorizerForListener(string name) =>
        !HasAuthorizer && KnownKafkaKeys.IsOfListener(name, out var key) && key == BrokerConfigs.AuthorizerClassName.Name;

    private void CheckAuthorizer()
    {
        if (HasAuthorizer)
            return;
        foreach (var key in (ConfigKey[])[BrokerConfigs.SuperUsers, BrokerConfigs.AllowEveryoneIfNoAclFound])
        {
            if (_configs.GetValueOrDefault(key.Name) is { Length: > 0 })
                _warnings.Add($"{key.Name} has no effect: without {BrokerConfigs.AuthorizerClassName.Name}, every client is allowed every operation");
        }
    }

    private void WarnUnsupported(ConfigKey? key, string name, string value, string reason)
    {
        if (key?.DefaultText == value)
            _unsupportedAtDefault.Add(name);
        else
            _warnings.Add($"{name} has no effect: {reason}");
    }

    private void CheckUnknown(string name, string value)
    {
        if (name.StartsWith(OwnPrefix, StringComparison.Ordinal) || RemoteStoragePrefix.IsOwn(name))
            _problems.Add(new ConfigProblem(name, Printable(name, value), Unknown(name)));
        else if (ProtectiveConfigs.MisspelledAs(name) is { } meant && !_configs.ContainsKey(meant))
            _problems.Add(new ConfigProblem(name, Printable(name, value),
                $"is not a broker config, and ignoring it could leave the node unprotected. Rename it to {meant}, or remove it"));
        else
            _warnings.Add($"{name} has no effect: it {Unknown(name)}");
    }

    [GeneratedRegex(@"\$\{[A-Za-z_]\w*\}")]
    private static partial Regex ShellVariable();

    private static string Unknown(string name)
    {
        if (TopicConfigs.Find(name) is { Synonyms: [var synonym, ..] })
            return $"is a topic config; to set the broker's default for all topics, use {synonym.Key.Name}";
        var known = BrokerConfigs.All.Select(key => key.Name).Concat(KnownKafkaKeys.All);
        var meant = KeySuggestion.For(name, known);
        return meant is null ? "is not a broker config; docs/reference/configuration.md lists them all"
            : $"is not a broker config; did you mean {meant}?";
    }
}
