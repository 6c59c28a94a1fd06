using System.Collections;
using System.Globalization;
using System.Text;

namespace Platform.Protocol.JavaRegex;

/// <summary>An immutable set of UTF-16 code units.</summary>
internal sealed class CharSet
{
    private const int Size = char.MaxValue + 1;

    private readonly BitArray _members;

    private CharSet(BitArray members) => _members = members;

    public static CharSet Empty { get; } = new(new BitArray(Size));

    public static CharSet Where(Func<char, bool> isMember)
    {
        var members = new BitArray(Size);
        for (var code = 0; code < Size; code++)
            members[code] = isMember((char)code);
        return new(members);
    }

    /// <summary>The set of inclusive ranges, given as pairs of characters: "09az".</summary>
    public static CharSet Ranges(string bounds)
    {
        var members = new BitArray(Size);
        for (var i = 0; i < bounds.Length; i += 2)
            for (int code = bounds[i]; code <= bounds[i + 1]; code++)
                members[code] = true;
        return new(members);
    }

    public static CharSet Range(char first, char last) => Ranges($"{first}{last}");

    public bool Contains(char character) => _members[character];

    public CharSet Union(CharSet other) => new(new BitArray(_members).Or(other._members));

    public CharSet Intersect(CharSet other) => new(new BitArray(_members).And(other._members));

    public CharSet Complement() => new(new BitArray(_members).Not());

    /// <summary>Adds the other letter case of each member: of all letters, or only of ASCII letters.</summary>
    public CharSet IgnoringCase(bool isUnicode)
    {
        var members = new BitArray(_members);
        var end = isUnicode ? Size : 128;
        for (var code = 0; code < end; code++)
            members[code] |= Contains(char.ToLowerInvariant((char)code)) || Contains(char.ToUpperInvariant((char)code));
        return new(members);
    }

    /// <summary>The set as a .NET character class.</summary>
    public string ToPattern()
    {
        var ranges = new StringBuilder();
        for (var code = 0; code < Size; code++)
        {
            if (!_members[code])
                continue;
            var first = code;
            while (code + 1 < Size && _members[code + 1])
                code++;
            ranges.Append(CultureInfo.InvariantCulture, $@"\u{first:X4}-\u{code:X4}");
        }
        return ranges.Length == 0 ? @"[^\u0000-\uFFFF]" : $"[{ranges}]";
    }
}
