using System.Globalization;

namespace Platform.Cluster.Configuration;

/// <summary>The setting max.connections.per.ip.overrides: host:count, separated by commas. A host is a name or an address.</summary>
public static class HostLimits
{
    /// <summary>The limits in the order in which they are written, without the parts that are none.</summary>
    public static IEnumerable<(string Host, int Max)> Parse(string text) => ConfigValueTypes.Split(text).Select(Entry).OfType<(string, int)>();

    internal static string? Problem(string text) => ConfigValueTypes.Split(text).FirstOrDefault(part => Entry(part) is null) is { } bad
        ? $"'{bad}' is not in the format host:count" : null;

    // The last colon, since IPv6 addresses have more.
    private static (string Host, int Max)? Entry(string part)
    {
        var colon = part.LastIndexOf(':');
        var host = part[..Math.Max(colon, 0)].Trim().Trim('[', ']');
        return Uri.CheckHostName(host) != UriHostNameType.Unknown
            && int.TryParse(part.AsSpan(colon + 1).Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out var max) ? (host, max) : null;
    }
}
