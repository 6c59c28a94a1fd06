using System.Buffers.Text;
using System.Numerics;
using System.Text;
using Platform.Connectors.Databases;

namespace Platform.Connectors.Jdbc;

internal enum BinaryText { Unknown, Base64, Hex, Text }

/// <summary>
/// Interprets one field of JSON without schemas, in which bytes and decimals are base64 by default. It rejects a value
/// that has several meanings, unless a config, the column, the field's other values or the source selects one.
/// </summary>
internal sealed class SchemalessField(
    SinkTaskContext context, EventSources sources, FieldHistory history, TableId table, string name)
{
    private readonly BinaryText _binary = context.Config.Get(SinkKeys.SchemalessBinary);
    private readonly Value _placeholder = UnavailableValue.For(Schema.String, context.Config.Get(SinkKeys.Placeholder));
    private readonly string _textFact = FieldHistory.Fact(FieldFact.IsText, table, name);
    private readonly string _base64Fact = FieldHistory.Fact(FieldFact.IsBase64, table, name);
    private readonly string _digitsFact = FieldHistory.Fact(FieldFact.HasAmbiguousDigits, table, name);
    private bool _hasDecimalStrings = context.Config.Get(SinkKeys.SchemalessDecimals) == "string";
    private bool _isText;

    /// <summary>Returns the value to store. <paramref name="changeEvent"/> is null for any other record.</summary>
    /// <exception cref="DataException">The value is ambiguous for its column.</exception>
    /// <exception cref="ConnectException">The value shows that earlier values may have been misread.</exception>
    public Value Interpret(Value value, SqlColumn column, SinkRecord? changeEvent)
    {
        if (value.Kind == ValueKind.Array && column.Item is { } item)
            return InterpretItems(value, item, changeEvent);
        if (value.Kind == ValueKind.Integer && column.Kind == SqlKind.Interval && changeEvent is not null && value != 0)
            throw Rejection(column, "a number without a unit", "set interval.handling.mode=string in the source");
        if (value.Kind != ValueKind.String)
            return value;
        var text = value.AsString();
        if (column.Kind == SqlKind.Bytes)
            return value == _placeholder ? Encoding.UTF8.GetBytes(text) : BytesOf(text, column, changeEvent);
        if (column.Kind == SqlKind.Bits && changeEvent is not null && !IsBitString(text, column))
            throw Rejection(column, "base64 text", "exclude the field");
        var isNumeric = column.IsInteger || column.Kind is SqlKind.Decimal or SqlKind.Float32 or SqlKind.Float64;
        if (!isNumeric || _hasDecimalStrings || text == "Infinity")
            return value;
        if (changeEvent is null ? IsPlainNumber(text, column) : IsDecimalString(text, column, changeEvent))
            return value;
        throw Rejection(column, "text that may be a decimal in base64", "set decimal.handling.mode=string in the "
            + $"source and {SinkKeys.SchemalessDecimals.Name}=string here");
    }

    private static bool MayBeBase64(string text) =>
        text.Length > 0 && !text.Contains(' ', StringComparison.Ordinal) && Base64.IsValid(text);

    // These are all the forms of binary.handling.mode.
    private static bool MayEncodeBytes(string text) => MayBeBase64(text.Replace('-', '+').Replace('_', '/'))
        || (text.Length % 2 == 0 && text.All(char.IsAsciiHexDigit));

    // In base64, the digits would stand for a much larger number than the column holds.
    private static bool OverflowsAsBase64(string text, SqlColumn column)
    {
        var maxDigits = column.Kind switch
        {
            SqlKind.Int8 => 3,
            SqlKind.Int16 => 5,
            SqlKind.Int32 => 10,
            SqlKind.Int64 => 19,
            SqlKind.Decimal => column.Precision,
            _ => null,
        };
        if (maxDigits is not { } digits || !text.All(char.IsAsciiDigit))
            return false;
        var unscaled = new BigInteger(Convert.FromBase64String(text), isBigEndian: true);
        return BigInteger.Abs(unscaled) >= BigInteger.Pow(10, digits);
    }

    private static DataException Rejection(SqlColumn column, string found, string remedy) =>
        new($"The record has no schema, and its value for the column {column.Name} is {found}. "
            + $"Use a converter with schemas, or {remedy}.");

    private Value InterpretItems(Value array, SqlColumn item, SinkRecord? changeEvent) =>
        Value.FromArray([.. array.AsArray().ToArray().Select(one => Interpret(one, item, changeEvent))]);

    // Base64 without padding has fewer characters than bits.
    private static bool IsBitString(string text, SqlColumn column) => MayBeBase64(text)
        ? text.Length == column.Precision && text.All(digit => digit is '0' or '1')
        : text.Length > 0;

    // The digits of a record of unknown origin are a number, unless another value of the field was a decimal in base64.
    private bool IsPlainNumber(string text, SqlColumn column)
    {
        if (!MayBeBase64(text))
        {
            if (!_isText && BigDecimal.TryParse(text, out _))
                RememberText();
            return true;
        }
        if (IsClearlyBase64(text))
        {
            ThrowIfDigitsWereStored(column);
            history.Add(_base64Fact);
            return false;
        }
        if (IsKnownText() || OverflowsAsBase64(text, column))
            return true;
        if (history.Has(_base64Fact))
            return false;
        if (BigDecimal.TryParse(text, out _))
            history.AddPending(_digitsFact);
        return true;
    }

    // Valid base64 without padding could also be a word in a bad record, such as "none" or "NULL".
    private static bool IsClearlyBase64(string text) =>
        text.EndsWith('=') || (text.Any(char.IsAsciiLetterLower) && text.Skip(1).Any(char.IsAsciiLetterUpper));

    // Skipping this record would leave wrong numbers in the table unnoticed.
    private void ThrowIfDigitsWereStored(SqlColumn column)
    {
        if (!history.MayHave(_digitsFact) || IsKnownText())
            return;
        throw new ConnectException($"The field {name} has a decimal in base64, so its earlier values of digits may "
            + $"have been base64 too. The sink has stored those as numbers in the column {column.Name} of {table}. "
            + "Use a converter with schemas or decimal.handling.mode=string in the source, and copy the table again. "
            + $"If the digits were numbers, set {SinkKeys.SchemalessDecimals.Name}=string.");
    }

    private bool IsDecimalString(string text, SqlColumn column, SinkRecord changeEvent)
    {
        if (!MayBeBase64(text))
        {
            if (!_isText && BigDecimal.TryParse(text, out _))
                RememberText();
            return true;
        }
        if (!BigDecimal.TryParse(text, out _) || EventSources.HasAmbiguousDecimal(changeEvent))
            return false;
        if (IsKnownText() || OverflowsAsBase64(text, column))
            return true;
        // A source prints the fraction of such a column, so the record may be older than the source's config.
        if (column.Scale > 0)
            return false;
        _hasDecimalStrings = sources.AvoidsBase64(changeEvent);
        return _hasDecimalStrings;
    }

    private Value BytesOf(string text, SqlColumn column, SinkRecord? changeEvent)
    {
        var key = SinkKeys.SchemalessBinary.Name;
        try
        {
            return _binary switch
            {
                BinaryText.Base64 => Convert.FromBase64String(text),
                BinaryText.Hex => Convert.FromHexString(text),
                BinaryText.Text => Encoding.UTF8.GetBytes(text),
                _ when IsPlainText(text, isChangeEvent: changeEvent is not null) => (Value)text,
                _ => throw Rejection(column, "text that may encode bytes", $"set {key} to base64, hex or text"),
            };
        }
        catch (FormatException)
        {
            throw Rejection(column, "not in the configured encoding", $"correct {key}");
        }
    }

    private bool IsPlainText(string text, bool isChangeEvent)
    {
        if (text.Length == 0 || IsKnownText())
            return true;
        if (MayEncodeBytes(text))
            return !isChangeEvent && !MayBeBase64(text);
        RememberText();
        return true;
    }

    private bool IsKnownText() => _isText = _isText || history.Has(_textFact);

    private void RememberText()
    {
        _isText = true;
        history.Add(_textFact);
    }
}
