namespace Platform.Api.Http;

/// <summary>Numbers of requests that are read by hand.</summary>
internal static class JsonNumbers
{
    /// <summary>Reads 7 and "7", as the reference product does.</summary>
    public static bool TryGetNumber(this JsonElement value, out int number)
    {
        number = 0;
        return value.ValueKind switch
        {
            JsonValueKind.Number => value.TryGetInt32(out number),
            JsonValueKind.String => int.TryParse(value.GetString(), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out number),
            _ => false,
        };
    }
}
