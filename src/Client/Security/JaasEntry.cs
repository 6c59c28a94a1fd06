namespace Platform.Client.Security;

/// <summary>
/// How to log in, as Java's programs are told: <c>CLASS required name="value" ... ;</c>. Values may be passwords, so that no text of an entry
/// and no message shows one.
/// </summary>
internal sealed class JaasEntry
{
    private const string Kafka = "org.apache.kafka.common.security.";

    private static readonly Dictionary<string, LoginModule> Modules = new(StringComparer.Ordinal)
    {
        [$"{Kafka}plain.PlainLoginModule"] = LoginModule.Plain,
        [$"{Kafka}scram.ScramLoginModule"] = LoginModule.Scram,
        [$"{Kafka}oauthbearer.OAuthBearerLoginModule"] = LoginModule.OAuthBearer,
        ["com.sun.security.auth.module.Krb5LoginModule"] = LoginModule.Kerberos,
        ["com.ibm.security.auth.module.Krb5LoginModule"] = LoginModule.Kerberos,
    };

    private static readonly string[] Flags = ["required", "requisite", "sufficient", "optional"];
    private readonly IReadOnlyDictionary<string, string> _options;

    private JaasEntry(LoginModule module, IReadOnlyDictionary<string, string> options, string text) =>
        (Module, _options, Text) = (module, options, text);

    /// <summary>The entry as a value of <c>sasl.jaas.config</c>, passwords included.</summary>
    public string Text { get; }

    /// <summary>All options.</summary>
    public IEnumerable<KeyValuePair<string, string>> Options => _options;

    /// <summary>The kind of login.</summary>
    public LoginModule Module { get; }

    /// <summary>An option; null when it is not given.</summary>
    public string? this[string option] => _options.GetValueOrDefault(option);

    /// <summary>Users that a server lets in by PLAIN: its options <c>user_NAME="password"</c>.</summary>
    public IEnumerable<KeyValuePair<string, string>> Users =>
        from option in _options
        where option.Key.StartsWith("user_", StringComparison.Ordinal)
        select KeyValuePair.Create(option.Key["user_".Length..], option.Value);

    /// <summary>Reads the value of <c>sasl.jaas.config</c>, which has one entry.</summary>
    /// <exception cref="FormatException">It means nothing; the message says what to write.</exception>
    public static JaasEntry Parse(string text)
    {
        var words = new JaasWords(text);
        var entry = Read(words);
        return words.IsAtEnd ? entry : throw new FormatException("sasl.jaas.config has more than one login module; only one can be used");
    }

    /// <summary>Reads a whole JAAS file: <c>KafkaServer { entries };</c> and others, by their names.</summary>
    /// <param name="text">Content of the file.</param>
    /// <param name="isWanted">Selects contexts by name; null for all. The others may use any login module.</param>
    /// <exception cref="FormatException">It means nothing; the message says what to write.</exception>
    public static IReadOnlyDictionary<string, IReadOnlyList<JaasEntry>> ParseFile(string text, Func<string, bool>? isWanted = null)
    {
        var contexts = new Dictionary<string, IReadOnlyList<JaasEntry>>(StringComparer.Ordinal);
        for (var words = new JaasWords(text); !words.IsAtEnd;)
        {
            var name = words.TakeWord("the name of a context, such as KafkaServer");
            words.Expect('{');
            if (isWanted?.Invoke(name) == false)
                words.SkipContext();
            else if (!contexts.TryAdd(name, ReadContext(words)))
                throw new FormatException($"the context {name} is defined twice. Merge the two");
            words.Expect(';');
        }
        return contexts;
    }

    private static List<JaasEntry> ReadContext(JaasWords words)
    {
        var entries = new List<JaasEntry>();
        while (!words.TryTake('}'))
            entries.Add(Read(words));
        // Java replaces ${name} with a system property. Taken literally, the placeholder would become a password.
        foreach (var (option, value) in entries.SelectMany(entry => entry.Options))
        {
            var start = value.IndexOf("${", StringComparison.Ordinal);
            if (start >= 0 && value.IndexOf('}', start) >= 0)
                throw new FormatException($"the value of {option} refers to a Java system property, which is not supported. "
                    + "Write the value into the file, or use sasl.jaas.config with a config provider");
        }
        return entries;
    }

    private static JaasEntry Read(JaasWords words)
    {
        var start = words.Position;
        var name = words.TakeWord("the class of a login module");
        if (!Modules.TryGetValue(name, out var module))
            throw new FormatException($"the login module {name} is not supported; use one of {string.Join(", ", Modules.Keys)}");
        if (!Flags.Contains(words.TakeWord("required, after the login module"), StringComparer.OrdinalIgnoreCase))
            throw new FormatException($"the login module must be followed by one of {string.Join(", ", Flags)}");
        var options = new Dictionary<string, string>(StringComparer.Ordinal);
        while (!words.TryTake(';'))
        {
            var option = words.TakeWord("an option as name=\"value\", or ; at the end");
            words.Expect('=');
            options[option] = words.TakeValue(option);
        }
        return new(module, options, words.TextSince(start).Trim());
    }

    /// <inheritdoc/>
    public override string ToString() => $"{Module} with {string.Join(", ", _options.Keys)}";
}
