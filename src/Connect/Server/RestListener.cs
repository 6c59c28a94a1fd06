using System.Net;
using System.Text.RegularExpressions;

namespace Platform.Connect.Server;

/// <summary>An entry of <c>listeners</c> or <c>admin.listeners</c>. It is also a feature of the connections that it accepts.</summary>
/// <param name="IsTls">Whether it serves HTTPS.</param>
/// <param name="Host">A name or an address; empty for all interfaces.</param>
/// <param name="Port">The port; 0 selects a free one.</param>
internal sealed partial record RestListener(bool IsTls, string Host, int Port)
{
    public bool ServesConnectors { get; init; } = true;

    public bool ServesAdmin { get; init; } = true;

    public bool IsOnAllInterfaces => Host is "" or "0.0.0.0" or "::";

    public bool IsLoopback => !IsOnAllInterfaces && IPAddress.IsLoopback(Resolve());

    /// <exception cref="FormatException">The text is not such a URL.</exception>
    public static RestListener Parse(string url)
    {
        var match = Url().Match(url);
        if (!match.Success || !ushort.TryParse(match.Groups["port"].Value, CultureInfo.InvariantCulture, out var port))
            throw new FormatException($"'{url}' is not of the form http://host:port or https://host:port");
        return new RestListener(match.Groups["tls"].Success, match.Groups["host"].Value.Trim('[', ']'), port);
    }

    /// <summary>The address to bind. Like Java, it is the first IPv4 address of a name.</summary>
    public IPAddress Resolve() => IPAddress.TryParse(Host, out var address) ? address : Dns.GetHostAddresses(Host).MinBy(found => found.AddressFamily)!;

    [GeneratedRegex(@"^http(?<tls>s)?://(?<host>\[[^\]]+\]|[^:/]*):(?<port>[0-9]+)/?$", RegexOptions.IgnoreCase)]
    private static partial Regex Url();
}
