using System.Buffers.Text;
using System.Text;
using Platform.Connectors.Databases;

namespace Platform.Connectors.Jdbc;

internal enum BinaryText { Unknown, Base64, Hex, Text }

/// <summary>
/// Interprets values of JSON without schemas, in which bytes and decimals are base64 by default. It rejects a value
/// that has several meanings, unless a config selects one.
/// </summary>
internal sealed class SchemalessValues(Config config)
{
    private readonly BinaryText _binary = config.Get(SinkKeys.SchemalessBinary);
    private readonly bool _hasDecimalStrings = config.Get(SinkKeys.SchemalessDecimals) == "string";
    private readonly Value _placeholder = UnavailableValue.For(Schema.String, config.Get(SinkKeys.Placeholder));

    /// <exception cref="DataException">The value is ambiguous for its column.</exception>
    public Value Interpret(Value value, SqlColumn column, bool isChangeEvent)
    {
        if (value.Kind == ValueKind.Array && column.Item is { } item)
            return InterpretItems(value, item, isChangeEvent);
        if (value.Kind == ValueKind.Integer && column.Kind == SqlKind.Interval && isChangeEvent)
            throw Rejection(column, "a number without a unit", "set interval.handling.mode=string in the source");
        if (value.Kind != ValueKind.String)
            return value;
        var text = value.AsString();
        if (column.Kind == SqlKind.Bytes)
            return value == _placeholder ? Encoding.UTF8.GetBytes(text) : BytesOf(text, column, isChangeEvent);
        if (!isChangeEvent)
            return value;
        if (column.Kind == SqlKind.Bits && (text.Length == 0 || MayBeBase64(text)))
            throw Rejection(column, "base64 text", "exclude the field");
        var isNumeric = column.IsInteger || column.Kind is SqlKind.Decimal or SqlKind.Float32 or SqlKind.Float64;
        if (!isNumeric || _hasDecimalStrings || text == "Infinity" || !MayBeBase64(text))
            return value;
        throw Rejection(column, "text that may be a decimal in base64", "set decimal.handling.mode=string in the "
            + $"source and {SinkKeys.SchemalessDecimals.Name}=string here");
    }

    private static bool MayBeBase64(string text) =>
        text.Length > 0 && !text.Contains(' ', StringComparison.Ordinal) && Base64.IsValid(text);

    // A change event can also have the other forms of binary.handling.mode.
    private static bool MayEncodeBytes(string text, bool isChangeEvent) => isChangeEvent
        ? MayBeBase64(text.Replace('-', '+').Replace('_', '/')) || text.All(char.IsAsciiHexDigit)
        : MayBeBase64(text);

    private static DataException Rejection(SqlColumn column, string found, string remedy) =>
        new($"The record has no schema, and its value for the column {column.Name} is {found}. "
            + $"Use a converter with schemas, or {remedy}.");

    private Value InterpretItems(Value array, SqlColumn item, bool isChangeEvent) =>
        Value.FromArray([.. array.AsArray().ToArray().Select(one => Interpret(one, item, isChangeEvent))]);

    private Value BytesOf(string text, SqlColumn column, bool isChangeEvent)
    {
        var key = SinkKeys.SchemalessBinary.Name;
        try
        {
            return _binary switch
            {
                BinaryText.Base64 => Convert.FromBase64String(text),
                BinaryText.Hex => Convert.FromHexString(text),
                BinaryText.Text => Encoding.UTF8.GetBytes(text),
                _ when text.Length == 0 || !MayEncodeBytes(text, isChangeEvent) => (Value)text,
                _ => throw Rejection(column, "text that may encode bytes", $"set {key} to base64, hex or text"),
            };
        }
        catch (FormatException)
        {
            throw Rejection(column, "not in the configured encoding", $"correct {key}");
        }
    }
}
