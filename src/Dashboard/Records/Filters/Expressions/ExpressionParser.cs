using System.Text.RegularExpressions;
using Platform.Serialization.Text;

namespace Platform.Dashboard.Records.Filters.Expressions;

/// <summary>
/// Reads expressions such as <c>value.order.total > 100 and not headers["test"] exists</c> into a tree that can do nothing but look at
/// a record: it calls no code, and its size is limited.
/// </summary>
internal sealed class ExpressionParser
{
    /// <summary>Letters of an expression.</summary>
    public const int MaxLength = 4_000;

    /// <summary>Brackets and "not" within each other.</summary>
    public const int MaxDepth = 30;

    /// <summary>Comparisons of an expression.</summary>
    public const int MaxConditions = 200;

    private const string Fields = "key, value, headers[\"name\"], partition, offset, timestamp or size";
    private const string Operators = "==, !=, <, <=, >, >=, contains, startsWith, endsWith, matches or exists";

    private static readonly TimeSpan MaxMatchTime = TimeSpan.FromSeconds(2);

    // Longer ones first: "<" would take the beginning of "<=".
    private static readonly string[] Comparisons = ["==", "!=", "<=", ">=", "=", "<", ">"];
    private static readonly string[] TextTests = ["contains", "startsWith", "endsWith"];

    private readonly ExpressionText _text;
    private int _depth;
    private int _conditions;

    private ExpressionParser(string text) => _text = new ExpressionText(text);

    /// <summary>Reads a whole expression.</summary>
    /// <exception cref="InputException">It is none; the message says what was expected at which place.</exception>
    public static Condition Parse(string text)
    {
        if (text.Length > MaxLength)
            throw new InputException($"the expression exceeds the limit of {MaxLength} characters", MaxLength);
        var parser = new ExpressionParser(text);
        var condition = parser.ReadOr();
        return parser._text.IsAtEnd ? condition : throw parser._text.Expected("'and', 'or' or the end of the expression");
    }

    private Condition ReadOr()
    {
        var left = ReadAnd();
        while (_text.TakeAny(["or", "||"]) is not null)
            left = new Or(left, ReadAnd());
        return left;
    }

    private Condition ReadAnd()
    {
        var left = ReadNot();
        while (_text.TakeAny(["and", "&&"]) is not null)
            left = new And(left, ReadNot());
        return left;
    }

    private Condition ReadNot()
    {
        var start = _text.Position;
        if (++_depth > MaxDepth)
            throw new InputException($"parentheses and 'not' can be nested at most {MaxDepth} levels deep", start);
        var condition = _text.TakeAny(["not", "!"]) is not null ? new Not(ReadNot())
            : _text.Take("(") ? ReadBracket(start) : ReadCondition();
        _depth--;
        return condition;
    }

    private Condition ReadBracket(int start)
    {
        var inner = ReadOr();
        if (_text.Take(")"))
            return inner;
        throw _text.IsAtEnd ? new InputException("this parenthesis is not closed", start) : _text.Expected("'and', 'or' or ')'");
    }

    private Condition ReadCondition()
    {
        if (++_conditions > MaxConditions)
            throw new InputException($"the expression exceeds the limit of {MaxConditions} conditions", _text.Position);
        if (_text.Take("exists"))
            return new Exists(ReadField());
        var left = ReadOperand();
        if (_text.TakeAny(Comparisons) is { } comparison)
            return Compare(left, comparison, ReadRight(left));
        if (_text.TakeAny(TextTests) is { } test)
            return new TextCondition(left, TestOf(test), ReadRight(left));
        if (_text.Take("matches"))
            return new PatternCondition(left, ReadPattern());
        if (left is Literal or Property)
            throw _text.Expected(Operators);
        return _text.Take("exists") ? new Exists(left) : new Truth(left);
    }

    private static Condition Compare(Operand left, string comparison, Operand right) => comparison switch
    {
        "==" or "=" => new Comparison(left, static order => order == 0, right),
        // The opposite of ==, so that a record without the field is found, too.
        "!=" => new Not(new Comparison(left, static order => order == 0, right)),
        "<" => new Comparison(left, static order => order < 0, right),
        "<=" => new Comparison(left, static order => order <= 0, right),
        ">" => new Comparison(left, static order => order > 0, right),
        _ => new Comparison(left, static order => order >= 0, right),
    };

    private static TextTest TestOf(string name) => name switch
    {
        "contains" => static (text, other) => text.Contains(other, StringComparison.Ordinal),
        "startsWith" => static (text, other) => text.StartsWith(other, StringComparison.Ordinal),
        _ => static (text, other) => text.EndsWith(other, StringComparison.Ordinal),
    };

    private Operand ReadRight(Operand left)
    {
        var start = _text.Position;
        var right = ReadOperand();
        if (right.HasMany)
            throw new InputException("[*] is only allowed on the left side of a comparison", start);
        return left is Property { IsTime: true } && right is Literal { Value.Text: { } time } literal && !IsNumber(literal)
            ? new Literal(ReadTime(time, start)) : right;
    }

    private static bool IsNumber(Literal literal) => literal.Value.CompareTo(FieldValue.Of(0)) is not null;

    private static FieldValue ReadTime(string text, int start) =>
        TimeText.TryParseTimestamp(text, out var time)
            ? FieldValue.Of(time.ToUnixTimeMilliseconds())
            : throw new InputException("expected a timestamp such as \"2026-01-31T08:00:00Z\", or milliseconds since 1970", start);

    private Operand ReadField()
    {
        var isInBracket = _text.Take("(");
        var field = ReadOperand();
        if (isInBracket && !_text.Take(")"))
            throw _text.Expected(")");
        return field is Literal ? throw _text.Expected("a field before this operator") : field;
    }

    private Operand ReadOperand()
    {
        if (_text.Next is '"' or '\'')
            return new Literal(FieldValue.Of(_text.TakeQuoted()));
        if (_text.TakeNumber() is { } number)
            return new Literal(FieldValue.OfNumber(number));
        var word = _text.Word();
        if (word is "key" or "value" or "headers")
            return OperandOf(_text.TakePath());
        if (Property.All.TryGetValue(word, out var property) && _text.Take(word))
            return property;
        return ReadConstant() ?? throw _text.Expected($"a field ({Fields}), a number, or a quoted string");
    }

    private static Operand OperandOf(FieldPath path) => path.Part == RecordPart.Header || path.Steps.Count == 0 ? new WholePart(path) : new Field(path);

    private Literal? ReadConstant() => _text.TakeAny(["true", "false", "null"]) switch
    {
        "true" => new Literal(FieldValue.Of(true)),
        "false" => new Literal(FieldValue.Of(false)),
        "null" => new Literal(FieldValue.Null),
        _ => null,
    };

    // Without backtracking, so that no pattern takes longer than in proportion to the text.
    private Regex ReadPattern()
    {
        var start = _text.Position;
        if (_text.Next is not ('"' or '\''))
            throw _text.Expected("a quoted regular expression");
        try
        {
            return new Regex(_text.TakeQuoted(), RegexOptions.NonBacktracking | RegexOptions.CultureInvariant, MaxMatchTime);
        }
        catch (ArgumentException error)
        {
            throw new InputException($"invalid regular expression: {error.Message}", start);
        }
        catch (NotSupportedException)
        {
            throw new InputException("the regular expression is too large, or uses unsupported lookarounds or backreferences", start);
        }
    }
}
