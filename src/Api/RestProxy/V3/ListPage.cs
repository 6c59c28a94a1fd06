using Platform.Api.Http;

namespace Platform.Api.RestProxy.V3;

/// <summary>
/// A page of a list, by page_size and page_token of the query. Without them a list is complete, as in the reference
/// product. A filter of the query is kept in the address of the next page.
/// </summary>
/// <param name="Size">Entries of a page; null for all of them.</param>
/// <param name="After">The last entry before the page; null for the first page.</param>
/// <param name="Filter">The rest of the query, beginning with an ampersand.</param>
internal sealed record ListPage(int? Size, ListKey? After, string Filter)
{
    /// <summary>Entries of a page, whatever is asked for.</summary>
    public const int MaxSize = 10_000;

    public const string SizeName = "page_size";
    public const string TokenName = "page_token";

    /// <exception cref="ProblemException">400 for a size below 1, or a token of somebody else.</exception>
    public static ListPage From(IQueryCollection query)
    {
        int? size = null;
        if (query[SizeName].ToString() is { Length: > 0 } text)
            size = int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number > 0
                ? Math.Min(number, MaxSize) : throw Invalid(SizeName, text);
        return new ListPage(size, KeyOf(query[TokenName].ToString()), string.Concat(query
            .Where(one => one.Key is not (SizeName or TokenName))
            .Select(one => $"&{Uri.EscapeDataString(one.Key)}={Uri.EscapeDataString(one.Value.ToString())}")));
    }

    /// <summary>The page, and the address of the next one, or null when this is the last.</summary>
    /// <param name="self">The address of the list.</param>
    /// <param name="all">The whole list, sorted by its keys.</param>
    /// <param name="key">Where an entry stands; no two share a key.</param>
    public (IReadOnlyList<T> Page, string? Next) Cut<T>(string self, IReadOnlyList<T> all, Func<T, ListKey> key)
    {
        var rest = After is { } last ? [.. all.SkipWhile(one => key(one).CompareTo(last) <= 0)] : all;
        return Size is not { } size || rest.Count <= size ? (rest, null)
            : ([.. rest.Take(size)], string.Create(CultureInfo.InvariantCulture,
                $"{self}?{SizeName}={size}&{TokenName}={key(rest[size - 1]).ToToken()}{Filter}"));
    }

    private static ListKey? KeyOf(string token) =>
        token.Length == 0 ? null : ListKey.TryRead(token, out var key) ? key : throw Invalid(TokenName, token);

    private static ProblemException Invalid(string name, string value) => new(
        StatusCodes.Status400BadRequest, name == SizeName
            ? $"{name} '{value}': a number of at least 1 is expected."
            : $"{name} '{value}': the token from metadata.next of the previous page is expected.");
}
