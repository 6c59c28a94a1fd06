using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;
using Platform.Client.Configuration;

namespace Platform.Connect.Configuration;

/// <summary>Removes a connector's secrets from text, because drivers and plugins quote configs in their messages.</summary>
internal sealed partial class SecretFilter
{
    /// <summary>A shorter secret is removed only as a whole word. It could be part of any other word.</summary>
    private const int DistinctiveLength = 8;

    private readonly string[] _secrets;

    /// <param name="configs">Resolved configs.</param>
    /// <param name="isSecret">Whether the whole value of a config is secret, whatever its name suggests.</param>
    public SecretFilter(IEnumerable<KeyValuePair<string, string>> configs, Func<string, bool> isSecret)
    {
        var secrets = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (name, value) in configs)
        {
            if (isSecret(name) || SecretNames.Contains(name))
                secrets.Add(value.Trim());
            foreach (Match embedded in EmbeddedSecret().Matches(value))
                secrets.UnionWith([embedded.Value, Uri.UnescapeDataString(embedded.Value)]);
        }
        // A secret that contains another one goes first, so that no part of it stays.
        _secrets = [.. secrets.Where(secret => secret.Length > 0).OrderByDescending(secret => secret.Length)];
    }

    /// <summary>Masks passwords in URLs, connection strings and JAAS entries.</summary>
    public static string MaskEmbedded(string text) => EmbeddedSecret().Replace(text, Config.Mask);

    public string Apply(string text)
    {
        foreach (var secret in _secrets.Where(secret => text.Contains(secret, StringComparison.Ordinal)))
        {
            text = secret.Length >= DistinctiveLength
                ? text.Replace(secret, Config.Mask, StringComparison.Ordinal)
                : Regex.Replace(text, $"(?<![A-Za-z0-9]){Regex.Escape(secret)}(?![A-Za-z0-9])", Config.Mask);
        }
        return text;
    }

    /// <summary>Returns a logger that names the connector or task in each message, and filters messages and exceptions.</summary>
    public ILogger Guard(ILogger logger, string owner) => new FilteredLogger(logger, this, owner);

    [GeneratedRegex(
        """(?<=://[^/:@\s]*:)[^/\s]+(?=@)|(?<=(password|pwd|secret|token|api_?key)\s*=\s*")[^"]+|(?<=(password|pwd|secret|token|api_?key)=)[^&;\s"]+""",
        RegexOptions.IgnoreCase)]
    private static partial Regex EmbeddedSecret();

    private sealed class FilteredLogger(ILogger target, SecretFilter secrets, string owner) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => target.IsEnabled(logLevel);

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (!target.IsEnabled(logLevel))
                return;
            var text = exception is null ? formatter(state, null) : $"{formatter(state, exception)}{Environment.NewLine}{exception}";
            target.Log(logLevel, eventId, $"[{owner}] {secrets.Apply(text)}", null, static (message, _) => message);
        }
    }
}
