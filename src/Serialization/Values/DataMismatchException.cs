namespace Platform.Serialization.Values;

/// <summary>A value, a JSON document or a record's bytes do not fit the schema. The message says why and where.</summary>
/// <param name="reason">The cause, without the location.</param>
public sealed class DataMismatchException(string reason) : Exception(reason)
{
    private const int MaxQuotedLength = 80;

    /// <summary>The cause, without the location.</summary>
    public string Reason { get; } = reason;

    /// <summary>The location in the value, such as <c>/items/2/price</c>. Empty for the value as a whole.</summary>
    public string Path { get; internal set; } = "";

    /// <inheritdoc/>
    public override string Message => Path.Length == 0 ? Reason : $"{Reason} (at {Path})";

    /// <summary>Shortens user data for a message.</summary>
    internal static string Excerpt(string text)
    {
        if (text.Length <= MaxQuotedLength)
            return text;
        return text[..(char.IsHighSurrogate(text[MaxQuotedLength - 1]) ? MaxQuotedLength - 1 : MaxQuotedLength)] + "…";
    }

    /// <summary>Prepends a field name, key or index to <see cref="Path"/> and returns false. Containers call it in an exception filter,
    /// so that the path costs nothing unless there is an error, and the exception is not thrown again at each level.</summary>
    internal bool PassesThrough<T>(T segment)
    {
        Path = string.Create(CultureInfo.InvariantCulture, $"/{Excerpt($"{segment}")}{Path}");
        return false;
    }
}
