using Platform.Api.Queues;
using Platform.Client.Network;
using Platform.Connect.Rest;
using Platform.Sql.Remote;

namespace Platform.Dashboard.Monitoring;

/// <summary>The connection to Kafka Connect that all users share.</summary>
internal sealed class ConnectConnection(DashboardOptions options)
    : LazyServiceConnection(ConnectHttp.Service, options.Connect)
{
    public static string Server => ConnectHttp.Service.Name;

    public ConnectClient Client => new(Open());
}

/// <summary>The connection to the SQL server that all users share.</summary>
internal sealed class SqlConnection(DashboardOptions options)
    : LazyServiceConnection(SqlHttpClient.Service, options.Sql)
{
    public static string Server => SqlHttpClient.Service.Name;

    public SqlHttpClient Client => new(Open());
}

/// <summary>The connection to the REST proxy that all users share.</summary>
internal sealed class QueueConnection(DashboardOptions options)
    : LazyServiceConnection(QueueClient.Service, options.RestProxy)
{
    public static string Server => QueueClient.Service.Name;

    public QueueClient Client => new(Open());

    public TimeProvider Time { get; } = options.TimeProvider;
}
