using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace Platform.Connectors.ChangeCapture;

/// <summary>The configs that mask, hash or truncate columns. Their arguments are part of their names, so they are not <see cref="ConfigKey"/>s.</summary>
internal sealed partial class ColumnMasks
{
    public static readonly IReadOnlyList<string> Prefixes = ["column.mask.", "column.truncate."];

    private readonly List<(IReadOnlyList<Regex> Columns, Func<Column, ColumnType, ColumnType> Apply)> _rules = [];

    public ColumnMasks(Config config)
    {
        // Masks sort before truncations, so the stronger protection wins if a column has both.
        foreach (var name in config.Values.Keys.Where(name => Prefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal))).Order())
            _rules.Add((config.Get(CaptureKeys.Names(name, "")), Parse(name)));
    }

    public bool Covers(string fullName) => _rules.Exists(rule => NameFilter.Matches(rule.Columns, fullName));

    public ColumnType Apply(string fullName, Column column, ColumnType type) =>
        _rules.Find(rule => NameFilter.Matches(rule.Columns, fullName)).Apply?.Invoke(column, type) ?? type;

    private static Func<Column, ColumnType, ColumnType> Parse(string name)
    {
        if (LengthRule().Match(name) is { Success: true } rule)
        {
            var length = int.Parse(rule.Groups["length"].Value, CultureInfo.InvariantCulture);
            return rule.Groups["mask"].Success ? (column, type) => Mask(column, type, length) : (_, type) => Truncate(type, length);
        }
        if (HashRule().Match(name) is not { Success: true } hash)
        {
            throw new ConfigException(name, "A column mask has an invalid name. Use column.mask.with.N.chars, column.truncate.to.N.chars or "
                + "column.mask.hash.v2.ALGORITHM.with.salt.SALT, with MD5, SHA-1, SHA-256, SHA-384 or SHA-512.");
        }
        var algorithm = new HashAlgorithmName(hash.Groups["algorithm"].Value.Replace("-", "", StringComparison.Ordinal).ToUpperInvariant());
        var salt = Encoding.UTF8.GetBytes(hash.Groups["salt"].Value);
        Func<string, byte[]> encode = hash.Groups["v2"].Success ? Encoding.UTF8.GetBytes : SerializeAsJava;
        return (column, type) => Protect(column, type, text =>
        {
            var digest = Convert.ToHexStringLower(CryptographicOperations.HashData(algorithm, [.. salt, .. encode(text)]));
            return digest[..Math.Min(digest.Length, column.Length ?? int.MaxValue)];
        });
    }

    private static ColumnType Mask(Column column, ColumnType type, int length)
    {
        var stars = new string('*', length);
        return Protect(column, type, _ => stars) with { Null = stars };
    }

    private static ColumnType Protect(Column column, ColumnType type, Func<string, string> replace)
    {
        if (type.Schema.Type != SchemaType.String)
            throw new ConnectException($"The column {column.Name} cannot be masked, because it is not text. List it in {CaptureKeys.ExcludeColumns.Name}.");
        return new ColumnType(type.Schema.WithParameter("masked", "true"), raw => replace(type.Convert(raw).AsString()));
    }

    private static ColumnType Truncate(ColumnType type, int length)
    {
        var schema = type.Schema.WithParameter("truncateLength", length.ToString(CultureInfo.InvariantCulture));
        return type.Schema switch
        {
            { Type: SchemaType.String } => new(schema, raw => Shorten(type.Convert(raw).AsString(), length)),
            { Type: SchemaType.Bytes, Name: null } => new(schema, raw => Shorten(type.Convert(raw).AsBytes().Span, length)),
            _ => type,
        };
    }

    private static byte[] Shorten(ReadOnlySpan<byte> bytes, int length) => bytes[..Math.Min(bytes.Length, length)].ToArray();

    private static string Shorten(string text, int length) => text.Length <= length ? text : text[..(char.IsLowSurrogate(text[length]) ? length - 1 : length)];

    // The first version of Debezium's hash covers the string as Java's ObjectOutputStream writes it: a header, a length, and modified UTF-8.
    private static byte[] SerializeAsJava(string text)
    {
        var bytes = new List<byte>();
        foreach (var unit in text)
        {
            if (unit is > '\0' and < '\u0080')
                bytes.Add((byte)unit);
            else if (unit < '\u0800')
                bytes.AddRange((byte)(0xc0 | (unit >> 6)), (byte)(0x80 | (unit & 0x3f)));
            else
                bytes.AddRange((byte)(0xe0 | (unit >> 12)), (byte)(0x80 | ((unit >> 6) & 0x3f)), (byte)(0x80 | (unit & 0x3f)));
        }
        var length = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(length, bytes.Count);
        return bytes.Count <= ushort.MaxValue ? [0xac, 0xed, 0, 5, 0x74, .. length[^2..], .. bytes] : [0xac, 0xed, 0, 5, 0x7c, .. length, .. bytes];
    }

    [GeneratedRegex(@"^column\.((?<mask>mask\.with)|truncate\.to)\.(?<length>[0-9]{1,7})\.chars$")]
    private static partial Regex LengthRule();

    [GeneratedRegex(@"^column\.mask\.hash\.(?<v2>v2\.)?(?<algorithm>(?i:MD5|SHA-?(1|256|384|512)))\.with\.salt\.(?<salt>.+)$")]
    private static partial Regex HashRule();
}
