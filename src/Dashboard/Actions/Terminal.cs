using Platform.Api.Queues;

namespace Platform.Dashboard.Actions;

/// <summary>Commands to be copied into a terminal.</summary>
internal static class Terminal
{
    /// <summary>Where the REST proxy listens unless it is told otherwise.</summary>
    public const string DefaultRestProxy = "http://127.0.0.1:8082";

    /// <summary>The name under which <c>platform cluster init</c> writes the CA.</summary>
    public const string CaFile = "ca.pem";

    /// <summary>The REST proxy's URL without credentials and a final slash; null if the dashboard knows none.</summary>
    public static string? RestProxyOf(DashboardOptions options)
    {
        var url = options.Terminal.RestProxy?.Invoke();
        var configured = options.RestProxy?.Invoke()?.GetValueOrDefault(QueueClient.UrlProperty)?.Split(',')[0];
        if (url is null && !Uri.TryCreate(configured, UriKind.Absolute, out url))
            return null;
        return url.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped).TrimEnd('/');
    }

    /// <summary>True if the proxy uses TLS and the cluster has its own CA, which usually signs the proxy too.</summary>
    public static bool ProxyNeedsCa(DashboardOptions options) => options.Security?.Tls?.Trusted is { Count: > 0 }
        && RestProxyOf(options)?.StartsWith("https:", StringComparison.Ordinal) == true;

    /// <summary>Marks a name that a user chose, so that the command does not take a name such as <c>--help</c> for an option.</summary>
    public static Word Name(string name) => new(name, IsName: true);

    /// <summary>A command of <c>platform</c> against this cluster.</summary>
    public static string Platform(DashboardOptions options, params ReadOnlySpan<Word> words)
    {
        var quoted = new List<string> { "platform" };
        var afterOptions = new List<string>();
        foreach (var word in words)
        {
            if (!word.IsName || !word.Text.StartsWith('-'))
                quoted.Add(ShellWord.Quote(word.Text));
            else if (quoted[^1].StartsWith("--", StringComparison.Ordinal))
                quoted[^1] += "=" + ShellWord.Quote(word.Text);
            else
                afterOptions.Add(ShellWord.Quote(word.Text));
        }
        quoted.AddRange(["--bootstrap-server", ShellWord.Quote(ServersOf(options))]);
        if (options.Security is not null)
            quoted.AddRange(["--command-config", ShellWord.Quote(options.Terminal.CommandConfig)]);
        if (afterOptions.Count > 0)
            quoted.AddRange(["--", .. afterOptions]);
        return string.Join(' ', quoted);
    }

    /// <summary>A call of the REST proxy.</summary>
    public static string Curl(DashboardOptions options, string method, string path, string body)
    {
        var address = new Uri((RestProxyOf(options) ?? DefaultRestProxy) + path);
        var verb = method == (body.Length == 0 ? "GET" : "POST") ? "" : $" -X {method}";
        var data = body.Length == 0 ? "" : $" -H 'Content-Type: application/json' -d {ShellWord.Quote(body)}";
        var ca = ProxyNeedsCa(options) ? $" --cacert {CaFile}" : "";
        return $"curl{ca}{Login(options)}{verb}{data} {ShellWord.Quote(address.AbsoluteUri)}";
    }

    /// <summary>What makes curl ask for the password, where the HTTP APIs want one.</summary>
    public static string Login(DashboardOptions options) =>
        options.Terminal.HttpUser is { } user ? $" -u {ShellWord.Quote(user)}" : "";

    /// <summary>The bootstrap servers for a user's own clients.</summary>
    public static string ServersOf(DashboardOptions options) => options.Terminal.Brokers ?? options.BootstrapServers;

    /// <summary>An argument of a command.</summary>
    internal readonly record struct Word(string Text, bool IsName)
    {
        public static implicit operator Word(string text) => new(text, IsName: false);
    }
}
