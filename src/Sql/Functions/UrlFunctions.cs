using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using Platform.Sql.Types;
using Platform.Sql.Values;

namespace Platform.Sql.Functions;

/// <summary>Functions on URLs. System.Uri normalizes what it parses, so the parts are found as in RFC 3986, appendix B.</summary>
internal static partial class UrlFunctions
{
    public static SqlFunction[] All =>
    [
        new SqlFunction("URL_ENCODE_PARAM", "Escapes a string as application/x-www-form-urlencoded.")
            .Strict("text STRING -> STRING", x => Encode(x[0].AsString())),
        new SqlFunction("URL_DECODE_PARAM", "Decodes a string that is escaped as application/x-www-form-urlencoded.")
            .Strict("text STRING -> STRING", x => WebUtility.UrlDecode(CheckEscapes(x[0].AsString()))),
        Extractor("PROTOCOL", "scheme"),
        Extractor("HOST", "host"),
        Extractor("PATH", "path"),
        Extractor("QUERY", "query"),
        Extractor("FRAGMENT", "fragment"),
        new SqlFunction("URL_EXTRACT_PORT", "Returns the port of a URL, or null if it has none.")
            .Strict("url STRING -> INT", x => int.TryParse(Part(x[0], "port"), CultureInfo.InvariantCulture, out var port) ? port : Value.Null),
        new SqlFunction("URL_EXTRACT_PARAMETER", "Returns the first value of a query parameter of a URL.")
            .Strict("url STRING, name STRING -> STRING", x => Parameter(Part(x[0], "query"), x[1].AsString())),
    ];

    private static SqlFunction Extractor(string name, string part) =>
        new SqlFunction($"URL_EXTRACT_{name}", $"Returns the {part} of a URL, or null if it has none.")
            .Strict("url STRING -> STRING", x => Part(x[0], part) is { } text ? Uri.UnescapeDataString(text) : Value.Null);

    private static string? Part(Value url, string name)
    {
        var text = CheckEscapes(url.AsString());
        if (IllegalCharacter().IsMatch(text))
            throw new EvaluationException($"{EvaluationLimits.Quote(text)} is not a valid URL. Escape spaces and special characters.");
        var parts = Url().Match(text).Groups;
        // A URL such as mailto:name has neither a path nor a query.
        var isOpaque = parts["scheme"].Success && !text.AsSpan(parts["scheme"].Length + 1).StartsWith('/');
        return parts[name].Success && !(isOpaque && name is "path" or "query") ? parts[name].Value : null;
    }

    private static Value Parameter(string? query, string name)
    {
        foreach (var parameter in query?.Split('&') ?? [])
        {
            var parts = parameter.Split('=', 2);
            if (Uri.UnescapeDataString(parts[0]) == name)
                return parts.Length > 1 ? Uri.UnescapeDataString(parts[1]) : Value.Null;
        }
        return Value.Null;
    }

    private static string CheckEscapes(string text) =>
        BrokenEscape().IsMatch(text) ? throw new EvaluationException($"{EvaluationLimits.Quote(text)} has a % without two hexadecimal digits.") : text;

    private static string Encode(string text)
    {
        var encoded = new StringBuilder();
        foreach (var code in Encoding.UTF8.GetBytes(text))
        {
            if (char.IsAsciiLetterOrDigit((char)code) || (char)code is '-' or '_' or '.' or '*' or ' ')
                encoded.Append(code == ' ' ? '+' : (char)code);
            else
                encoded.Append(CultureInfo.InvariantCulture, $"%{code:X2}");
            EvaluationLimits.CheckLength(encoded.Length);
        }
        return encoded.ToString();
    }

    [GeneratedRegex(@"\A((?<scheme>[A-Za-z][A-Za-z0-9+.-]*):)?(//([^/?#@]*@)?(?<host>\[[^\]/?#]*\]|[^:/?#]+)?(:(?<port>[^/?#]*))?)?"
        + @"(?<path>[^?#]*)(\?(?<query>[^#]*))?(#(?<fragment>.*))?")]
    private static partial Regex Url();

    [GeneratedRegex("""[\x00-\x20"<>\\^`{|}\x7F]""")]
    private static partial Regex IllegalCharacter();

    [GeneratedRegex("%(?![0-9A-Fa-f]{2})")]
    private static partial Regex BrokenEscape();
}
