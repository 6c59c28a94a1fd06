using Platform.Connect.Rest;

namespace Platform.Dashboard.Monitoring;

/// <summary>The REST client that all users share. It is created on first use, because the worker of `platform dev` starts with the dashboard.</summary>
internal sealed class ConnectConnection(DashboardOptions options) : IDisposable
{
    /// <summary>Names the server in error messages.</summary>
    public const string Server = "Kafka Connect";

    private readonly Lock _lock = new();
    private ConnectClient? _client;

    /// <exception cref="ConnectRequestException">The worker's URL is not known yet, or a <c>connect.*</c> config is invalid.</exception>
    public ConnectClient Client
    {
        get
        {
            lock (_lock)
                return _client ??= Open();
        }
    }

    public void Dispose() => _client?.Dispose();

    private ConnectClient Open()
    {
        var properties = options.Connect?.Invoke() ?? throw new ConnectRequestException(null, $"{Server} has not started yet");
        try
        {
            return new ConnectClient(properties);
        }
        catch (Exception error) when (error is FormatException or IOException or UnauthorizedAccessException)
        {
            throw new ConnectRequestException(null, $"the dashboard's {ConnectHttp.Prefix}* configs are invalid: {error.Message}", error);
        }
    }
}
