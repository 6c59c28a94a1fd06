using System.Data.Common;
using System.Text;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>Decodes the text of the binlog as the server decodes it for a snapshot.</summary>
/// <remarks>.NET's code pages differ from the server's character sets, so the server supplies the tables.</remarks>
internal sealed class Charset
{
    private const uint FirstSupplementary = 0x9030_8130;
    private const uint LastSupplementary = 0xe332_9a35;

    private static readonly string Bytes =
        string.Join(" UNION ALL ", Enumerable.Range(0, 256).Select(number => $"SELECT {number} n"));

    // The key is the bytes of a character as a big-endian number.
    private readonly Dictionary<uint, Rune> _characters;
    private readonly int _maxLength;
    private readonly bool _extendsAscii;

    private Charset(Dictionary<uint, Rune> characters, int maxLength)
    {
        _characters = characters;
        _maxLength = maxLength;
        _extendsAscii = Enumerable.Range(0, 128).All(code => characters.GetValueOrDefault((uint)code).Value == code);
    }

    public static async Task<Func<ReadOnlySpan<byte>, string>> LoadAsync(
        DbConnection connection, string name, CancellationToken cancellation)
    {
        if (UnicodeEncoding(name) is { } encoding)
            return encoding.GetString;
        var maxLength = (await connection.QueryAsync(
            "SELECT maxlen FROM information_schema.character_sets WHERE character_set_name = ?",
            row => row.GetInt32(0), cancellation, name))[0];
        var character = $"CONVERT(CHAR(code) USING {name})";
        var characters = await connection.QueryAsync($"""
            WITH b AS ({Bytes}) SELECT code, CONVERT({character} USING utf8mb4)
            FROM ({string.Join(" UNION ALL ", Candidates(maxLength))}) codes
            WHERE CHAR_LENGTH({character}) = 1 AND HEX({character}) = HEX(CHAR(code))
            """, row => ((uint)row.GetInt64(0), Rune.GetRuneAt(row.TextOrNull(1) + "?", 0)), cancellation);
        return new Charset(characters.ToDictionary(), maxLength).Decode;
    }

    private static Encoding? UnicodeEncoding(string name) => name switch
    {
        "utf8" or "utf8mb3" or "utf8mb4" => Encoding.UTF8,
        "ucs2" or "utf16" => Encoding.BigEndianUnicode,
        "utf16le" => Encoding.Unicode,
        "utf32" => new UTF32Encoding(bigEndian: true, byteOrderMark: false),
        _ => null,
    };

    private static IEnumerable<string> Candidates(int maxLength)
    {
        yield return "SELECT n code FROM b";
        if (maxLength > 1)
            yield return "SELECT x.n << 8 | y.n FROM b x, b y WHERE x.n > 127";
        // Only EUC-JP has three bytes, and only GB18030 has four.
        if (maxLength == 3)
            yield return "SELECT 143 << 16 | x.n << 8 | y.n FROM b x, b y WHERE x.n > 160 AND y.n > 160";
        if (maxLength == 4)
        {
            yield return "SELECT w.n << 24 | x.n << 16 | y.n << 8 | z.n FROM b w, b x, b y, b z "
                + "WHERE w.n BETWEEN 129 AND 132 AND x.n BETWEEN 48 AND 57 AND y.n > 128 AND z.n BETWEEN 48 AND 57";
        }
    }

    private string Decode(ReadOnlySpan<byte> bytes)
    {
        if (_extendsAscii && Ascii.IsValid(bytes))
            return Encoding.ASCII.GetString(bytes);
        var text = bytes.Length <= 256 ? stackalloc char[bytes.Length] : new char[bytes.Length];
        var written = 0;
        while (!bytes.IsEmpty)
        {
            var (character, length) = First(bytes);
            written += character.EncodeToUtf16(text[written..]);
            bytes = bytes[length..];
        }
        return new string(text[..written]);
    }

    private (Rune Character, int Length) First(ReadOnlySpan<byte> bytes)
    {
        if (_extendsAscii && bytes[0] < 128)
            return (new Rune(bytes[0]), 1);
        var code = 0u;
        (Rune, int)? longest = null;
        for (var length = 1; length <= Math.Min(bytes[0] < 128 ? 1 : _maxLength, bytes.Length); length++)
        {
            code = (code << 8) | bytes[length - 1];
            if (_characters.TryGetValue(code, out var known))
                longest = (known, length);
        }
        // MySQL also accepts the first bytes of some characters by themselves.
        if (longest is { } match)
            return match;
        if (code is < FirstSupplementary or > LastSupplementary)
            return (new Rune('?'), code > 0xff_ffff ? 4 : 1);
        // GB18030 numbers the supplementary planes consecutively.
        var index = ((bytes[0] - 0x90) * 12_600) + ((bytes[1] - '0') * 1260)
            + ((bytes[2] - 0x81) * 10) + bytes[3] - '0';
        return (Rune.TryCreate(0x1_0000 + index, out var character) ? character : new Rune('?'), 4);
    }
}
