namespace Platform.Connectors.Transforms;

/// <summary>The envelope of Debezium's change events.</summary>
internal static class ChangeEvents
{
    public const string Package = "io.debezium.transforms.";
    public const string EnvelopeSuffix = ".Envelope";

    public static bool IsEnvelope(SchemaAndValue data) =>
        data.Value.Kind == ValueKind.Struct && data.Schema?.Name?.EndsWith(EnvelopeSuffix, StringComparison.Ordinal) == true;

    public static string OperationOf(SchemaAndValue envelope) => envelope.Field("op").Value.ToString();

    /// <summary>Gets a field of a struct with its schema. The field of a null struct is null.</summary>
    /// <exception cref="DataException">The schema has no such field.</exception>
    public static SchemaAndValue Field(this SchemaAndValue parent, string name)
    {
        var index = Members.RequireField(parent.Schema!, name);
        return new(parent.Schema!.Fields[index].Schema, parent.Value.IsNull ? Value.Null : parent.Value.AsStruct()[index]);
    }

    /// <summary>Declares whether names are changed so that Avro accepts them.</summary>
    public static ConfigKey<bool> AdjustmentMode(string name, string subject) => ConfigKey.Choice(name,
        $"With avro, the characters of {subject} that Avro does not allow are replaced with underscores.", "none", "none", "avro")
        .Select(mode => mode == "avro");

    public static string ToAvroName(string name)
    {
        var valid = string.Concat(name.Select(character => char.IsAsciiLetterOrDigit(character) ? character : '_'));
        return valid is [] or [>= '0' and <= '9', ..] ? "_" + valid : valid;
    }
}
