using System.Text.RegularExpressions;

namespace Platform.Connectors.Transforms;

/// <summary>Replaces the key or value with one of its fields.</summary>
public abstract partial class ExtractField : PartTransformation
{
    private const string Purpose = "field extraction";

    private static readonly ConfigKey<string> FieldName = ConfigKey.String("field", "The field to extract.");

    private static readonly ConfigKey<string> Syntax = ConfigKey.Choice("field.syntax.version",
        "With V2, dots in the field name select nested fields, and backticks enclose a name that contains dots.", "V1", "V1", "V2");

    private string[] _path = [];

    private protected ExtractField(bool isKey)
        : base(isKey)
    {
    }

    private protected override void ReadConfig(PluginContext context)
    {
        var name = context.Config.Get(FieldName);
        _path = context.Config.Get(Syntax) == "V1" ? [name] : ParsePath(name);
    }

    private protected override SchemaAndValue Transform(SchemaAndValue data, ConnectRecord record)
    {
        var (schema, value) = data;
        foreach (var name in _path)
        {
            if (schema is null)
            {
                value = value.IsNull ? value : Members.Get(Members.RequireMap(value, Purpose), name);
                continue;
            }
            var parent = value.IsNull ? null : Members.RequireStruct(value, Purpose);
            var index = Members.RequireField(schema, name);
            value = parent is null ? Value.Null : Defaults.Get(schema, parent, index);
            schema = schema.Fields[index].Schema;
        }
        return new(schema, value);
    }

    private static string[] ParsePath(string text)
    {
        var steps = FieldPath().Match(text);
        if (!steps.Success)
            throw FieldName.Invalid(text, "A backtick that starts a name has no closing backtick");
        return [.. steps.Groups["step"].Captures.Select(step => step.Value.Replace("\\`.", "`.", StringComparison.Ordinal))];
    }

    // A closing backtick is followed by a dot or the end, and does not follow a backslash.
    [GeneratedRegex(@"\A(?>`(?<step>.*?)(?<!\\)`(?:\.|\z)|(?!`|\z)(?<step>[^.]*)\.?)+\z", RegexOptions.Singleline)]
    private static partial Regex FieldPath();
}

/// <summary>Applies <see cref="ExtractField"/> to the key.</summary>
[Plugin(Package + "ExtractField$Key")]
public sealed class ExtractFieldKey() : ExtractField(isKey: true);

/// <summary>Applies <see cref="ExtractField"/> to the value.</summary>
[Plugin(Package + "ExtractField$Value")]
public sealed class ExtractFieldValue() : ExtractField(isKey: false);
