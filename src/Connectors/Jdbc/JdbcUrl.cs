using System.Net;
using System.Text.RegularExpressions;

namespace Platform.Connectors.Jdbc;

/// <summary>The URL of a database server. It may contain a password, so no message quotes it.</summary>
internal sealed partial class JdbcUrl
{
    private readonly Dictionary<string, string> _parameters = new(StringComparer.OrdinalIgnoreCase);
    private readonly HashSet<string> _read = new(StringComparer.OrdinalIgnoreCase);
    private readonly PluginContext _context;

    public JdbcUrl(PluginContext context, int defaultPort)
    {
        _context = context;
        var config = context.Config;
        if (Form().Match(config.Get(JdbcKeys.Url)) is not { Success: true, Groups: var parts })
            throw Invalid("It must have the form jdbc:kind://host:port/database?name=value, with one host");
        Host = parts["host"].Value.Trim('[', ']');
        Port = parts["port"].Success ? int.Parse(parts["port"].Value, CultureInfo.InvariantCulture) : defaultPort;
        if (Port is 0 or > ushort.MaxValue)
            throw Invalid($"The port must be from 1 to {ushort.MaxValue}");
        Database = Uri.UnescapeDataString(parts["database"].Value);
        foreach (var (name, value) in config.WithPrefix(JdbcKeys.ConnectionPrefix).Values)
            _parameters[name] = value;
        _parameters["user"] = config.Get(JdbcKeys.User) ?? "";
        _parameters["password"] = config.Get(JdbcKeys.Password) ?? "";
        foreach (var pair in parts["query"].Value.Split('&', StringSplitOptions.RemoveEmptyEntries).Select(pair => pair.Split('=', 2)))
            _parameters[pair[0]] = pair.Length == 1 ? "true" : WebUtility.UrlDecode(pair[1]);
    }

    public string Host { get; }

    public int Port { get; }

    public string Database { get; }

    /// <summary>Gets a parameter; null if it is missing or empty.</summary>
    public string? this[string name]
    {
        get
        {
            _read.Add(name);
            return _parameters.GetValueOrDefault(name) is { Length: > 0 } value ? value : null;
        }
    }

    public static ConfigException Invalid(string reason) => new(JdbcKeys.Url.Name, $"Invalid value for configuration {JdbcKeys.Url.Name}: {reason}.");

    public bool Is(string name, string value) => string.Equals(this[name], value, StringComparison.OrdinalIgnoreCase);

    public string? PathOf(string name) => this[name] is { } path ? _context.Files.Resolve(JdbcKeys.Url, path) : null;

    /// <summary>Rejects parameters that were not read and that affect security or the session. The others only tune the Java driver.</summary>
    public void RejectUnread()
    {
        if (_parameters.Keys.FirstOrDefault(name => !_read.Contains(name) && Significant().IsMatch(name)) is { } parameter)
            throw Invalid($"The parameter {parameter} is not supported. Remove it");
    }

    [GeneratedRegex(@"^jdbc:\w+://(?<host>\[[0-9a-fA-F:.]+\]|[\w.-]+)(:(?<port>[0-9]{1,5}))?(/(?<database>[^?]*))?(\?(?<query>.*))?$")]
    private static partial Regex Form();

    [GeneratedRegex("ssl|tls|cert|keystore|truststore|gss|channelBinding|requireAuth|socketFactory|sessionVariables|initSql", RegexOptions.IgnoreCase)]
    private static partial Regex Significant();
}
