using Platform.Connect.Rest;
using Platform.Sql.Remote;

namespace Platform.Dashboard.Monitoring;

/// <summary>The HTTP client that all users share. It is created on first use, because the server of `platform dev` starts with the dashboard.</summary>
internal sealed class SqlConnection(DashboardOptions options) : IDisposable
{
    /// <summary>Names the server in error messages.</summary>
    public const string Server = "the SQL server";

    private readonly Lock _lock = new();
    private ServiceConnection? _connection;
    private SqlHttpClient? _client;

    /// <exception cref="SqlRequestException">The server's URL is not known yet, or a <c>sql.*</c> config is invalid.</exception>
    public SqlHttpClient Client
    {
        get
        {
            lock (_lock)
            {
                _connection ??= Open();
                return _client ??= new SqlHttpClient(_connection.Http, _connection.Url, _connection.CauseOf);
            }
        }
    }

    public void Dispose() => _connection?.Dispose();

    private ServiceConnection Open()
    {
        var properties = options.Sql?.Invoke() ?? throw new SqlRequestException($"{Server} has not started yet");
        try
        {
            return new ServiceConnection(properties, SqlHttpClient.Prefix, SqlHttpClient.DefaultUrl);
        }
        catch (Exception error) when (error is FormatException or IOException or UnauthorizedAccessException)
        {
            throw new SqlRequestException($"the dashboard's {SqlHttpClient.Prefix}* configs are invalid: {error.Message}", inner: error);
        }
    }
}
