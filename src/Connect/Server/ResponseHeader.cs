using System.Text.RegularExpressions;

namespace Platform.Connect.Server;

/// <summary>An entry of <c>response.http.headers.config</c> (KIP-577).</summary>
/// <param name="Name">The name of the header.</param>
/// <param name="Value">Its value. For a date, it is the number of milliseconds from now.</param>
/// <param name="Replaces">Whether it replaces a header of the same name.</param>
/// <param name="IsDate">Whether the value is a date.</param>
internal sealed partial record ResponseHeader(string Name, string Value, bool Replaces, bool IsDate)
{
    /// <exception cref="FormatException">An entry is invalid.</exception>
    public static IReadOnlyList<ResponseHeader> ParseAll(string text) =>
        [.. Entries().Matches(text).Select(entry => entry.Value.Trim().Trim('"')).Where(entry => entry.Length > 0).Select(Parse)];

    public void AddTo(IHeaderDictionary headers, DateTimeOffset now)
    {
        if (Replaces)
            headers.Remove(Name);
        headers.Append(Name, IsDate ? now.AddMilliseconds(long.Parse(Value, CultureInfo.InvariantCulture)).ToString("R", CultureInfo.InvariantCulture) : Value);
    }

    private static ResponseHeader Parse(string entry)
    {
        var match = Entry().Match(entry);
        if (!match.Success)
            throw new FormatException($"'{entry}' is not of the form 'ACTION Name: value', with set, add, setDate or addDate as the action");
        return new ResponseHeader(match.Groups["name"].Value, match.Groups["value"].Value, match.Groups["set"].Success, match.Groups["date"].Success);
    }

    [GeneratedRegex("""\s*"[^"]*"|[^,]+""")]
    private static partial Regex Entries();

    [GeneratedRegex(@"^((?<set>set)|add)(?<date>Date)?\s+(?<name>[A-Za-z0-9_-]+)\s*:\s*(?<value>(?(date)-?[0-9]{1,12}|[ -~]+))$", RegexOptions.IgnoreCase)]
    private static partial Regex Entry();
}
