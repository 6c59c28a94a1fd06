using System.Text.RegularExpressions;
using Platform.Connect;

namespace Redact;

/// <summary>Replaces each digit in a text value.</summary>
[Plugin("example.RedactDigits")]
public sealed partial class RedactDigits : Transformation
{
    private static readonly ConfigKey<string> Replacement = ConfigKey.String("replacement", "The text for each digit.", "*");

    private string _replacement = "";

    public override void Configure(PluginContext context) => _replacement = context.Config.Get(Replacement);

    public override ConnectRecord Apply(ConnectRecord record)
    {
        if (record.Value.Value.IsNull)
            return record;
        // The connector's errors.tolerance then decides whether the task fails.
        if (record.Value.Schema?.Type != SchemaType.String)
            throw new DataException("RedactDigits needs text values. Use the StringConverter.");
        var redacted = Digit().Replace(record.Value.Value.AsString(), _ => _replacement);
        return record with { Value = SchemaAndValue.FromString(redacted) };
    }

    [GeneratedRegex("[0-9]")]
    private static partial Regex Digit();
}
