using System.Text.Json.Nodes;
using Platform.Api.Http;
using Platform.Api.Security;
using Platform.Connect.Rest;
using Platform.Sql.Engine;
using Platform.Sql.Syntax;
using Platform.Sql.Types;

namespace Platform.Sql.Server;

/// <summary>Runs the statements about connectors through the REST API of Kafka Connect.</summary>
/// <param name="properties">Returns the properties of the REST client, or null if no worker is configured.</param>
internal sealed class ConnectorStatements(Func<IReadOnlyDictionary<string, string>?> properties)
{
    public async Task<JsonObject> RunAsync(HttpContext context, Statement statement, CancellationToken cancellation)
    {
        // The worker sees the server's credentials, so the caller needs here what the worker would require.
        var needed = statement is CreateConnector or DropConnector ? AclOperation.Alter : AclOperation.Describe;
        if (LoggedInAs.NameOf(context) is not null
            && !(await context.RequestServices.GetRequiredService<CallerRights>().OfClusterAsync(cancellation)).Contains(needed))
        {
            throw new SqlServiceException(SqlErrorCodes.Forbidden,
                $"{LoggedInAs.PrincipalOf(context)} lacks the {needed.ToString().ToUpperInvariant()} permission on the cluster.");
        }
        using var connect = new ConnectClient(properties()
            ?? throw new SqlException($"This statement needs Kafka Connect. Set {ConnectHttp.UrlProperty} for the server.", statement.Position));
        try
        {
            return statement switch
            {
                CreateConnector create => await CreateAsync(connect, create, cancellation),
                DropConnector drop => await DropAsync(connect, drop, cancellation),
                Describe describe => await DescribeAsync(connect, describe.Name, cancellation),
                Show { Target: ShowTarget.ConnectorPlugins } => await ListPluginsAsync(connect, cancellation),
                _ => await ListAsync(connect, ((Show)statement).Target, cancellation),
            };
        }
        catch (ConnectRequestException error)
        {
            if (error.Status == StatusCodes.Status409Conflict && statement is CreateConnector { IfNotExists: true })
                return Entities.Warning(error.Message);
            if (error.Status == StatusCodes.Status404NotFound && statement is DropConnector { IfExists: true })
                return Entities.Warning(error.Message);
            throw error.Status < StatusCodes.Status500InternalServerError
                ? new SqlException(error.Message, statement.Position)
                : new SqlServiceException(SqlErrorCodes.Unavailable, error.Message);
        }
    }

    private static async Task<JsonObject> CreateAsync(ConnectClient connect, CreateConnector create, CancellationToken cancellation)
    {
        var config = new Dictionary<string, string>();
        foreach (var property in create.Properties)
            config[property.Name] = property.Value;
        var info = await connect.CreateAsync(new ConnectorDefinition(create.Name, config, null), cancellation);
        return Entities.Of("connector_info", "info", new JsonObject { ["name"] = info.Name, ["type"] = info.Type });
    }

    private static async Task<JsonObject> DropAsync(ConnectClient connect, DropConnector drop, CancellationToken cancellation)
    {
        await connect.DeleteAsync(drop.Name, cancellation);
        return Entities.Of("drop_connector", "connectorName", drop.Name);
    }

    private static async Task<JsonObject> DescribeAsync(ConnectClient connect, string name, CancellationToken cancellation)
    {
        var info = await connect.GetConnectorAsync(name, cancellation);
        var status = (await connect.ListAsync(cancellation)).GetValueOrDefault(name)?.Status;
        var entity = Entities.Of("connector_description", "connectorClass", ConnectClient.ClassOf(info.Config));
        entity["status"] = JsonSerializer.SerializeToNode(status, typeof(ConnectorStateInfo), ConnectJson.Default);
        entity["topics"] = Entities.ArrayOf(await connect.GetTopicsAsync(name, cancellation));
        entity["sources"] = new JsonArray();
        return entity;
    }

    private static async Task<JsonObject> ListPluginsAsync(ConnectClient connect, CancellationToken cancellation) => Entities.Of(
        "connector_plugins_list", "connectorsPlugins", Entities.ArrayOf((await connect.ListPluginsAsync(connectorsOnly: true, cancellation))
            .Select(static plugin => new JsonObject { ["className"] = plugin.Class, ["type"] = plugin.Type, ["version"] = plugin.Version })));

    private static async Task<JsonObject> ListAsync(ConnectClient connect, ShowTarget target, CancellationToken cancellation)
    {
        var type = target == ShowTarget.SourceConnectors ? "source" : "sink";
        return Entities.Of("connector_list", "connectors", Entities.ArrayOf((await connect.ListAsync(cancellation))
            .Where(connector => target == ShowTarget.Connectors || connector.Value.Info?.Type == type).Select(static connector => new JsonObject
            {
                ["name"] = connector.Key,
                ["type"] = connector.Value.Info?.Type,
                ["className"] = connector.Value.Info is { } info ? ConnectClient.ClassOf(info.Config) : null,
                ["state"] = connector.Value.Status is { } status ? ConnectClient.OverallState(status) : null,
            })));
    }
}
