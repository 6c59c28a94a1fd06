using System.Text.RegularExpressions;
using Platform.Serialization.Schemas;

namespace Platform.Dashboard.Features.Schemas;

/// <summary>Schemas and what belongs to them in words.</summary>
internal static partial class SchemaText
{
    private const string KeySuffix = "-key";
    private const string ValueSuffix = "-value";

    /// <summary>The type as people write it.</summary>
    public static string TypeOf(string? type) => SchemaTypes.OrDefault(type) switch
    {
        SchemaTypes.Avro => "Avro",
        SchemaTypes.Protobuf => "Protobuf",
        SchemaTypes.Json => "JSON Schema",
        var other => other,
    };

    /// <summary>Where in a line of a schema a name is declared; nowhere when start and end are the same.</summary>
    public static (int Start, int End) NameIn(string line) =>
        NamedPart().Match(line).Groups["name"] is { Success: true } name ? (name.Index, name.Index + name.Length) : (0, 0);

    [GeneratedRegex(
        """^\s*(\{ )?"name": "(?<name>([^"\\]|\\.)*)"|^\s*(message|enum) (?<name>\w+)|^\s*[\w.<>, ]+ (?<name>\w+) = \d""",
        RegexOptions.ExplicitCapture)]
    private static partial Regex NamedPart();

    /// <summary>The topic for whose keys or values producers look the subject up; null when its name tells none.</summary>
    public static string? TopicOf(string subject) => PartOf(subject) is { } part ? subject[..^(part.Length + 1)] : null;

    /// <summary>"key" or "value"; null when the name tells neither.</summary>
    public static string? PartOf(string subject) =>
        subject.EndsWith(KeySuffix, StringComparison.Ordinal) && subject.Length > KeySuffix.Length ? KeySuffix[1..]
        : subject.EndsWith(ValueSuffix, StringComparison.Ordinal) && subject.Length > ValueSuffix.Length ? ValueSuffix[1..] : null;

    /// <summary>The subjects of a topic.</summary>
    public static IEnumerable<string> SubjectsOf(string topic) => [topic + KeySuffix, topic + ValueSuffix];
}
