using Npgsql;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.Postgres;

/// <summary>Connects to the connector's server.</summary>
internal sealed class PostgresEndpoint : IDisposable
{
    private static readonly string[] Settings =
    [
        .. PostgresText.Settings, "lc_monetary=C", "statement_timeout=0", "idle_in_transaction_session_timeout=0",
    ];

    private readonly IReadOnlyList<string> _statements;
    private readonly IDisposable? _keyFile;

    public PostgresEndpoint(PluginContext plugin)
    {
        var config = plugin.Config;
        string? PathOf(ConfigKey<string?> key) => config.Get(key) is { } path ? plugin.Files.Resolve(key, path) : null;

        var builder = new NpgsqlConnectionStringBuilder
        {
            Host = config.Get(CaptureKeys.Hostname),
            Port = config.Get(PostgresKeys.Port),
            Database = config.Get(PostgresKeys.Database),
            Username = config.Get(CaptureKeys.User),
            Password = config.Get(CaptureKeys.Password),
            SslMode = PostgresConnections.ParseSslMode(config.Get(PostgresKeys.SslMode)),
            RootCertificate = PathOf(PostgresKeys.SslRootCertificate),
            SslCertificate = PathOf(PostgresKeys.SslCertificate),
            SslKey = PathOf(PostgresKeys.SslKey),
            SslPassword = config.Get(PostgresKeys.SslPassword),
            // Creating a slot waits for all open transactions, and a snapshot can take hours.
            CommandTimeout = 0,
            Options = string.Join(' ', Settings.Select(setting => $"-c {setting}")),
        };
        _statements = config.Get(CaptureKeys.InitialStatements);
        // The stream does not run the statements, and snapshots must print values as it does.
        if (_statements.Count > 0)
        {
            var formats = PostgresText.Settings.Select(setting => setting.Split('=')[0]).Append("lc_monetary");
            _statements = [.. _statements, string.Concat(formats.Select(name => $"RESET {name};"))];
        }
        _keyFile = PostgresClientKey.Adapt(builder, PostgresKeys.SslKey);
        ConnectionString = builder.WithDefaults().ConnectionString;
    }

    public string ConnectionString { get; }

    public Task<NpgsqlConnection> ConnectAsync(CancellationToken cancellation) =>
        new NpgsqlConnection(ConnectionString).OpenWithAsync(_statements, cancellation);

    public void Dispose() => _keyFile?.Dispose();
}
