namespace Platform.Operations;

/// <summary>Numbers, times and names in sentences.</summary>
public static class Words
{
    private const int NamesShown = 3;
    private static readonly string[] ByteUnits = ["B", "KiB", "MiB", "GiB", "TiB"];

    /// <summary>The number with its digits in groups of three.</summary>
    public static string Number(double value) => value.ToString("N0", CultureInfo.InvariantCulture);

    /// <summary>"1 partition", "12 partitions".</summary>
    public static string Count(long count, string noun, string? plural = null) =>
        $"{Number(count)} {(count == 1 ? noun : plural ?? noun + "s")}";

    /// <summary>"0.5 a second", "1,200 a second".</summary>
    public static string Rate(double perSecond) => perSecond switch
    {
        > 0 and < 0.1 => perSecond.ToString("0.###", CultureInfo.InvariantCulture),
        > 0 and < 10 => perSecond.ToString("0.#", CultureInfo.InvariantCulture),
        _ => Number(perSecond),
    } + " records/s";

    /// <summary>Bytes in binary units: "950 B", "12.3 MiB".</summary>
    public static string Bytes(double bytes)
    {
        var power = 0;
        for (; Math.Abs(bytes) >= 1024 && power < ByteUnits.Length - 1; power++)
            bytes /= 1024;
        return power == 0 ? $"{bytes:0} B" : $"{ThreeDigits(bytes)} {ByteUnits[power]}";
    }

    /// <summary>At most three digits that matter.</summary>
    public static string ThreeDigits(double number) => Math.Abs(number) switch
    {
        >= 99.95 => number.ToString("0", CultureInfo.InvariantCulture),
        >= 9.995 => number.ToString("0.0", CultureInfo.InvariantCulture),
        _ => number.ToString("0.00", CultureInfo.InvariantCulture),
    };

    /// <summary>A part of a whole: "80%".</summary>
    public static string Percent(double part) => part.ToString("0%", CultureInfo.InvariantCulture);

    /// <summary>A length of time in one unit.</summary>
    public static string Time(TimeSpan time) => time switch
    {
        { TotalSeconds: < 120 } => $"{time.TotalSeconds:0} s",
        { TotalMinutes: < 120 } => $"{time.TotalMinutes:0} min",
        { TotalHours: < 48 } => $"{time.TotalHours:0} h",
        _ => $"{time.TotalDays:0} days",
    };

    /// <summary>An age, rounded so that the text changes only once a minute.</summary>
    internal static string Ago(long ms) => ms switch
    {
        < 60_000 => "just now",
        < 3_600_000 => $"{ms / 60_000} min ago",
        < 86_400_000 => $"{ms / 3_600_000} h ago",
        _ => $"{ms / 86_400_000} d ago",
    };

    /// <summary>"orders-1, orders-2, orders-3 and 4 more".</summary>
    public static string Names(IEnumerable<string> names)
    {
        List<string> all = [.. names];
        return string.Join(", ", all.Take(NamesShown)) + (all.Count > NamesShown ? $" and {all.Count - NamesShown} more" : "");
    }

    /// <summary>"broker 2", "brokers 1, 2 and 3".</summary>
    public static string Brokers(IEnumerable<int> ids)
    {
        List<int> all = [.. ids.Order()];
        return all.Count == 1 ? $"broker {all[0]}" : $"brokers {string.Join(", ", all.SkipLast(1))} and {all[^1]}";
    }

    /// <summary>The same at the start of a sentence.</summary>
    public static string Sentence(string text) => char.ToUpperInvariant(text[0]) + text[1..];
}
