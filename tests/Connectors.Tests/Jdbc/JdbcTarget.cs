using System.Globalization;
using Microsoft.Data.Sqlite;
using Platform.Connectors.Tests.Databases;

namespace Platform.Connectors.Tests.Jdbc;

/// <summary>A database of any of the three kinds.</summary>
internal sealed class JdbcTarget : IDisposable
{
    private readonly TestDatabase? _database;
    private readonly string? _directory;

    private JdbcTarget(TestDatabase? database)
    {
        _database = database;
        _directory = database is null ? Directory.CreateTempSubdirectory("sqlite-").FullName : null;
    }

    public static TheoryData<string> Kinds => ["postgres", "mariadb", "sqlite"];

    public static async Task<JdbcTarget> CreateAsync(DatabaseServers servers, string kind, string sql = "")
    {
        var target = new JdbcTarget(kind == "sqlite" ? null : await servers.CreateAsync(kind, sql));
        if (kind == "sqlite")
            await target.RunAsync(sql);
        return target;
    }

    public Config Config(params (string, string)[] configs) =>
        _database?.JdbcConfig(configs) ?? new Config([("connection.url", $"jdbc:sqlite:{_directory}/test.db"), .. configs]);

    public async Task<string[]> RunAsync(string sql)
    {
        if (_database is not null)
            return await _database.RunAsync(sql);
        await using var connection = new SqliteConnection($"Data Source={_directory}/test.db;Pooling=false");
        await connection.OpenAsync();
        await using var command = new SqliteCommand(sql + ";", connection);
        await using var reader = await command.ExecuteReaderAsync();
        var rows = new List<string>();
        while (await reader.ReadAsync())
        {
            rows.Add(string.Join('|', Enumerable.Range(0, reader.FieldCount)
                .Select(index => reader.IsDBNull(index) ? "NULL" : Convert.ToString(reader.GetValue(index), CultureInfo.InvariantCulture))));
        }
        return [.. rows];
    }

    public void Dispose()
    {
        if (_directory is not null)
            Directory.Delete(_directory, recursive: true);
    }
}
