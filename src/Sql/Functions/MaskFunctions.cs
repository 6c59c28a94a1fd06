using Platform.Sql.Types;

namespace Platform.Sql.Functions;

/// <summary>By default, upper case letters become X, lower case letters x, digits n, and all else a hyphen. A null mask keeps its class.</summary>
internal static class MaskFunctions
{
    private const string Masks = "upper STRING?, lower STRING?, digit STRING?, other STRING? -> STRING";
    private const string DefaultMasks = "Xxn-";

    public static SqlFunction[] All =>
    [
        new SqlFunction("MASK", "Replaces upper case letters with X, lower case letters with x, digits with n, and other characters with a hyphen.")
            .Nullable($"text STRING, {Masks}", x => x[0].IsNull ? Value.Null : Mask(x[0].AsString(), .., x[1..])),
        Partial("MASK_LEFT", "Masks the first n characters.", count => ..count),
        Partial("MASK_RIGHT", "Masks the last n characters.", count => ^count..),
        Partial("MASK_KEEP_LEFT", "Masks all but the first n characters.", count => count..),
        Partial("MASK_KEEP_RIGHT", "Masks all but the last n characters.", count => ..^count),
    ];

    private static SqlFunction Partial(string name, string description, Func<int, Range> masked) =>
        new SqlFunction(name, description).Nullable($"text STRING, n INT, {Masks}", arguments =>
        {
            if (arguments[0].IsNull || arguments[1].IsNull)
                return Value.Null;
            var text = arguments[0].AsString();
            if (arguments[1].AsInt64() < 0)
                throw new EvaluationException("The number of characters must not be negative.");
            return Mask(text, masked((int)Math.Min(arguments[1].AsInt64(), text.Length)), arguments[2..]);
        });

    private static string Mask(string text, Range range, ReadOnlySpan<Value> masks)
    {
        var characters = text.ToCharArray();
        foreach (ref var character in characters.AsSpan(range))
        {
            var kind = char.GetUnicodeCategory(character) switch
            {
                UnicodeCategory.UppercaseLetter => 0,
                UnicodeCategory.LowercaseLetter => 1,
                UnicodeCategory.DecimalDigitNumber => 2,
                _ => 3,
            };
            if (kind >= masks.Length)
                character = DefaultMasks[kind];
            else if (!masks[kind].IsNull)
                character = masks[kind].AsString() is [var mask, ..] ? mask : throw new EvaluationException("A mask must not be empty.");
        }
        return new string(characters);
    }
}
