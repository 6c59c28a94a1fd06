using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;
using Platform.Client.Configuration;

namespace Platform.Client.Binding;

/// <summary>Converts a configuration section to Kafka properties. <c>group.id</c>, <c>GroupId</c>, <c>GROUP_ID</c> and <c>Group:Id</c>
/// are the same name.</summary>
internal static partial class ConfigurationProperties
{
    private static readonly string[] SecurityChoices = ["SASL_PLAINTEXT", "SASL_SSL", "SCRAM-SHA-256", "SCRAM-SHA-512"];

    /// <exception cref="FormatException">Two spellings of one name have different values.</exception>
    public static Dictionary<string, string> Read(IConfiguration configuration)
    {
        var found = new Dictionary<string, (string Path, string Value)>(StringComparer.Ordinal);
        foreach (var (name, path, value) in Flatten(configuration, prefix: ""))
        {
            // A section does not reveal which of its providers has precedence.
            if (found.TryGetValue(name, out var other) && other.Value != value)
                throw new FormatException($"{other.Path} and {path} both set {name}. Use the same spelling, so that one overrides the other");
            found[name] = (path, value);
        }
        return found.ToDictionary(property => property.Key, property => InKafkaSpelling(property.Key, property.Value.Value));
    }

    private static IEnumerable<(string Name, string Path, string Value)> Flatten(IConfiguration parent, string prefix)
    {
        foreach (var section in parent.GetChildren())
        {
            var name = prefix + NameOf(section.Key);
            var children = section.GetChildren().ToList();
            // WebApplicationFactory passes its settings as arguments, and gives each parent section an empty value.
            if (section.Value is { } value && (value.Length > 0 || children.Count == 0))
                yield return (name, section.Path, value);
            if (children.Count > 0 && children.TrueForAll(item => item.Value is not null && item.Key.All(char.IsAsciiDigit)))
            {
                yield return (name, section.Path, string.Join(',', children.Select(item => item.Value)));
                continue;
            }
            foreach (var property in Flatten(section, name + "."))
                yield return property;
        }
    }

    private static string NameOf(string key) => ConfigProviders.Covers(key) ? key : WordBoundary().Replace(key, ".").ToLowerInvariant();

    // Confluent's configuration classes write SaslSsl and ScramSha256.
    private static string InKafkaSpelling(string name, string value)
    {
        var isChoice = name.EndsWith("security.protocol", StringComparison.Ordinal) || name.EndsWith("sasl.mechanism", StringComparison.Ordinal);
        return isChoice ? Array.Find(SecurityChoices, choice => PropertyReader.AreSameChoice(choice, value)) ?? value : value;
    }

    [GeneratedRegex("_|(?<=[a-z0-9])(?=[A-Z][a-z])|(?<=[a-z])(?=[A-Z])")]
    private static partial Regex WordBoundary();
}
