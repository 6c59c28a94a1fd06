using System.Diagnostics.CodeAnalysis;
using System.IO.Enumeration;
using System.Net;
using System.Net.Sockets;

namespace Platform.Api;

/// <summary>The operator's allow-list for webhooks: addresses, networks, and host names with wildcards.</summary>
internal sealed class WebhookTargets
{
    public const string ConfigName = "webhook.allowed.targets";

    public static readonly WebhookTargets None = new("", [], []);
    public static readonly WebhookTargets Loopback = Parse("127.0.0.0/8,::1");

    private static readonly IPNetwork GlobalUnicast = IPNetwork.Parse("2000::/3");

    // IANA's special-purpose ranges. Teredo and 6to4 are among them, because they can embed a private address.
    private static readonly IPNetwork[] Reserved = Array.ConvertAll(
        [
            "0.0.0.0/8", "10.0.0.0/8", "100.64.0.0/10", "127.0.0.0/8", "169.254.0.0/16", "172.16.0.0/12",
            "192.0.0.0/24", "192.168.0.0/16", "198.18.0.0/15", "224.0.0.0/3", "2001::/23", "2002::/16",
        ],
        static network => IPNetwork.Parse(network));

    private readonly string _text;
    private readonly List<IPNetwork> _networks;
    private readonly List<string> _hosts;

    private WebhookTargets(string text, List<IPNetwork> networks, List<string> hosts)
    {
        _text = text;
        _networks = networks;
        _hosts = hosts;
    }

    public bool IsEmpty => _networks.Count == 0 && _hosts.Count == 0;

    public static WebhookTargets Parse(string text) =>
        TryParse(text, out var targets) ? targets : throw new FormatException($"{ConfigName} is invalid: {text}");

    public static bool TryParse(string text, [MaybeNullWhen(false)] out WebhookTargets targets)
    {
        targets = null;
        List<IPNetwork> networks = [];
        List<string> hosts = [];
        foreach (var entry in text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            var prefixLength = entry.Contains(':') ? "/128" : "/32";
            if (IPNetwork.TryParse(entry.Contains('/') ? entry : entry + prefixLength, out var network))
                networks.Add(network);
            else if (IsHostPattern(entry))
                hosts.Add(entry);
            else
                return false;
        }
        targets = new WebhookTargets(text, networks, hosts);
        return true;
    }

    /// <summary>A listed host name allows only public addresses, because its owner can point it anywhere.</summary>
    public bool Allows(string host, IPAddress resolved)
    {
        var address = resolved.IsIPv4MappedToIPv6 ? resolved.MapToIPv4() : resolved;
        if (_networks.Exists(network => network.Contains(address)))
            return true;
        return IsPublic(address) && _hosts.Exists(pattern => FileSystemName.MatchesSimpleExpression(pattern, host));
    }

    public override string ToString() => _text;

    // An entry such as 10.* is meant as a network, and would match no private address.
    private static bool IsHostPattern(string entry) => entry == "*"
        || (entry.Any(char.IsAsciiLetter) && Uri.CheckHostName(entry.Replace('*', 'x')) == UriHostNameType.Dns);

    private static bool IsPublic(IPAddress address) =>
        (address.AddressFamily == AddressFamily.InterNetwork || GlobalUnicast.Contains(address))
        && !Array.Exists(Reserved, network => network.Contains(address));
}
