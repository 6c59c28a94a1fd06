using System.Globalization;
using Platform.Testing.Servers;

namespace Platform.Connectors.Tests.Databases;

/// <summary>A database of one test, and the configs that connect to it.</summary>
public sealed record TestDatabase(DatabaseServer Server, string Name)
{
    public Task<string[]> RunAsync(string sql) => Server.RunAsync(Name, sql);

    public Config CaptureConfig(params (string Name, string Value)[] configs) => new(
    [
        ("database.hostname", "127.0.0.1"), ("database.port", Server.Port.ToString(CultureInfo.InvariantCulture)), ("database.user", Server.User),
        ("database.password", DatabaseServer.Password), ("database.dbname", Name), ("database.include.list", Name), ("database.server.id", "77"),
        ("topic.prefix", "shop"), ("slot.name", Name), .. configs,
    ]);

    public Config JdbcConfig(params (string Name, string Value)[] configs) =>
        new([("connection.url", Server.JdbcUrl(Name)), ("connection.user", Server.User), ("connection.password", DatabaseServer.Password), .. configs]);
}
