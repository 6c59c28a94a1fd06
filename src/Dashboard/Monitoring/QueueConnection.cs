using Platform.Api.Queues;
using Platform.Connect.Rest;

namespace Platform.Dashboard.Monitoring;

/// <summary>The connection to the REST proxy that all users share.</summary>
internal sealed class QueueConnection(DashboardOptions options) : IDisposable
{
    public const string Server = "the REST proxy";

    private readonly Lock _lock = new();
    private ServiceConnection? _proxy;

    /// <summary>Opened on first use, because the proxy of `platform dev` starts with the dashboard.</summary>
    /// <exception cref="QueueRequestException">The URL is not known yet, or a config is invalid.</exception>
    public QueueClient Client
    {
        get
        {
            lock (_lock)
                _proxy ??= Open();
            return new QueueClient(_proxy.Http, _proxy.Url, _proxy.CauseOf);
        }
    }

    public TimeProvider Time => options.TimeProvider;

    public void Dispose() => _proxy?.Dispose();

    private ServiceConnection Open()
    {
        if (options.RestProxy?.Invoke() is not { } properties)
            throw new QueueRequestException($"{Server} has not started yet");
        try
        {
            return new ServiceConnection(properties, QueueClient.Prefix, QueueClient.DefaultUrl);
        }
        catch (Exception error) when (error is FormatException or IOException or UnauthorizedAccessException)
        {
            throw new QueueRequestException(
                $"the dashboard's {QueueClient.Prefix}* configs are invalid: {error.Message}", error);
        }
    }
}
