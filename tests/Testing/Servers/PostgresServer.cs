namespace Platform.Testing.Servers;

/// <summary>Debian's PostgreSQL with <c>wal_level=logical</c>.</summary>
public sealed class PostgresServer : DatabaseServer
{
    private const string Account = "postgres";

    private bool _isRunning;

    private PostgresServer()
        : base("postgres")
    {
    }

    public override string User => Account;

    /// <summary>The directory with <c>psql</c>, <c>pg_recvlogical</c> and the server's other programs.</summary>
    public static string Programs => Path.Combine(Directory.GetDirectories("/usr/lib/postgresql").Max()!, "bin");

    private string Data => Path.Combine(Root, "data");

    /// <summary>Starts an empty server. Each setting is a line of <c>postgresql.conf</c>.</summary>
    public static async Task<PostgresServer> StartAsync(params string[] settings)
    {
        var server = new PostgresServer();
        var passwordFile = Path.Combine(server.Root, "password");
        await File.WriteAllTextAsync(passwordFile, Password);
        if (Environment.IsPrivilegedProcess)
            await RunProgramAsync(new TestCommand("chown", ["-R", Account, server.Root]));
        await server.RunAsOwnerAsync("initdb", "-U", Account, "-A", "scram-sha-256", "--pwfile", passwordFile, "-E", "UTF8", "--no-locale", "--no-sync");
        await File.AppendAllLinesAsync(Path.Combine(server.Data, "postgresql.conf"),
        [
            $"port={server.Port}", "listen_addresses='127.0.0.1'", "unix_socket_directories=''", "timezone='UTC'", "fsync=off", "full_page_writes=off",
            "wal_level=logical", "max_replication_slots=100", "max_wal_senders=40", "dynamic_shared_memory_type=mmap", .. settings,
        ]);
        await server.StartAgainAsync();
        return server;
    }

    public override string JdbcUrl(string database) => $"jdbc:postgresql://127.0.0.1:{Port}/{database}";

    public override Task<string[]> RunAsync(string database, string sql)
    {
        var target = $"host=127.0.0.1 port={Port} user={User} password={Password} client_encoding=UTF8 dbname={(database.Length > 0 ? database : Account)}";
        return RunProgramAsync(new TestCommand(Path.Combine(Programs, "psql"), ["-XAtq", "-v", "ON_ERROR_STOP=1", "-P", "null=NULL", target]), sql);
    }

    public override async Task StartAgainAsync()
    {
        await RunAsOwnerAsync("pg_ctl", "start", "--wait", "--log", Path.Combine(Root, "log"));
        _isRunning = true;
    }

    public override async Task KillAsync()
    {
        if (_isRunning)
            await RunAsOwnerAsync("pg_ctl", "stop", "--wait", "--mode", "immediate");
        _isRunning = false;
    }

    // PostgreSQL does not run as root.
    private Task<string[]> RunAsOwnerAsync(string program, params string[] arguments) =>
        RunProgramAsync(new TestCommand(Path.Combine(Programs, program), [.. arguments, "-D", Data])
        {
            UserInsteadOfRoot = Account,
            WorkingDirectory = Root,
        });
}
