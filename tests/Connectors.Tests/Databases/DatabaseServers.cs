using Platform.Testing.Servers;

namespace Platform.Connectors.Tests.Databases;

/// <summary>One server of each kind for all database tests, started on first use. The tests run one at a time, so they may kill a server.</summary>
[CollectionDefinition(Name)]
public sealed class DatabaseServers : ICollectionFixture<DatabaseServers>, IAsyncLifetime
{
    public const string Name = "Databases";

    private readonly Lazy<Task<PostgresServer>> _postgres = new(() => PostgresServer.StartAsync());
    private readonly Lazy<Task<MariaDbServer>> _mariaDb = new(() => MariaDbServer.StartAsync());
    private readonly Lazy<Task<MySqlServer>> _mySql = new(() => MySqlServer.StartAsync());

    public async Task<TestDatabase> PostgresAsync(string sql = "", string? name = null) => await CreateAsync(await _postgres.Value, sql, name);

    public async Task<TestDatabase> MariaDbAsync(string sql = "", string? name = null) => await CreateAsync(await _mariaDb.Value, sql, name);

    public async Task<TestDatabase> MySqlAsync(string sql) => await CreateAsync(await _mySql.Value, sql, name: null);

    public Task<TestDatabase> CreateAsync(string kind, string sql = "") => kind == "postgres" ? PostgresAsync(sql) : MariaDbAsync(sql);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        if (_postgres.IsValueCreated)
            await (await _postgres.Value).DisposeAsync();
        if (_mariaDb.IsValueCreated)
            await (await _mariaDb.Value).DisposeAsync();
        if (_mySql.IsValueCreated)
            await (await _mySql.Value).DisposeAsync();
    }

    private static async Task<TestDatabase> CreateAsync(DatabaseServer server, string sql, string? name) =>
        new(server, await server.CreateDatabaseAsync(sql, name));
}
