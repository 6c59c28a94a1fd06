using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using MySqlConnector;
using Platform.Client.Security;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>The server's address and the credentials, for both the SQL connection and the binlog connection.</summary>
internal sealed class MySqlEndpoint
{
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";

    // The binlog has CHAR values without padding, and has generated primary keys. MariaDB skips the comment.
    private const string MatchBinlog = "SET sql_mode = REPLACE(@@sql_mode, 'PAD_CHAR_TO_FULL_LENGTH', '') "
        + "/*!80030 , show_gipk_in_create_table_and_information_schema = ON */";

    private readonly Config _config;
    private readonly X509Certificate2Collection? _trusted;

    public MySqlEndpoint(PluginContext plugin)
    {
        _config = plugin.Config;
        Host = _config.Get(CaptureKeys.Hostname);
        Port = _config.Get(MySqlKeys.Port);
        User = _config.Get(CaptureKeys.User);
        Password = _config.Get(CaptureKeys.Password) ?? "";
        SslMode = _config.Get(MySqlKeys.SslMode);
        Timeout = TimeSpan.FromMilliseconds(_config.Get(MySqlKeys.ConnectTimeoutMs));
        _trusted = ReadStore(plugin, MySqlKeys.TrustStore, MySqlKeys.TrustStorePassword)?.Others;
        ClientCertificate = ReadStore(plugin, MySqlKeys.KeyStore, MySqlKeys.KeyStorePassword)?.Own;
    }

    public string Host { get; }

    public int Port { get; }

    public string User { get; }

    public string Password { get; }

    public MySqlSslMode SslMode { get; }

    public TimeSpan Timeout { get; }

    public X509Certificate2? ClientCertificate { get; }

    private bool VerifiesServer => SslMode is MySqlSslMode.VerifyCA or MySqlSslMode.VerifyFull;

    public Task<MySqlConnection> ConnectAsync(CancellationToken cancellation)
    {
        var settings = new MySqlConnectionStringBuilder
        {
            Server = Host,
            Port = (uint)Port,
            UserID = User,
            Password = Password,
            // The driver calls the validation callback only in the modes that do not verify by themselves.
            SslMode = VerifiesServer ? MySqlSslMode.Required : SslMode,
            AllowPublicKeyRetrieval = _config.Get(MySqlKeys.RetrievePublicKey),
            ConnectionTimeout = (uint)Math.Ceiling(Timeout.TotalSeconds),
            DefaultCommandTimeout = 0,
        }.WithDefaults();
        var connection = new MySqlConnection(settings.ConnectionString) { RemoteCertificateValidationCallback = VerifiesServer ? AcceptsServer : null };
        if (ClientCertificate is { } own)
        {
            connection.ProvideClientCertificatesCallback = certificates =>
            {
                certificates.Add(own);
                return ValueTask.CompletedTask;
            };
        }
        return connection.OpenWithAsync(
            [MySqlValues.SessionSettings, MatchBinlog, .. _config.Get(CaptureKeys.InitialStatements)], cancellation);
    }

    public bool AcceptsServer(object sender, X509Certificate? certificate, X509Chain? sent, SslPolicyErrors errors)
    {
        if (!VerifiesServer)
            return true;
        if (certificate is not X509Certificate2 presented
            || (SslMode == MySqlSslMode.VerifyFull && errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch)))
            return false;
        using var chain = new X509Chain { ChainPolicy = CertificateTrust.Policy(_trusted, ServerAuthentication) };
        chain.ChainPolicy.ExtraStore.AddRange(sent?.ChainPolicy.ExtraStore ?? []);
        return chain.Build(presented);
    }

    private static StoreContent? ReadStore(PluginContext plugin, ConfigKey<string?> key, ConfigKey<string?> passwordKey)
    {
        if (plugin.Config.Get(key) is not { } path)
            return null;
        try
        {
            var password = plugin.Config.Get(passwordKey);
            return KeyStoreReader.Read(File.ReadAllBytes(plugin.Files.Resolve(key, path)), new StoreSecrets(password, password));
        }
        catch (Exception error) when (error is FormatException or IOException or UnauthorizedAccessException)
        {
            throw key.Invalid(path, error.Message);
        }
    }
}
