using System.Buffers.Binary;

namespace Platform.Compatibility;

/// <summary>A realm of Kerberos with a KDC of its own on loopback. All that belongs to it lies in one temporary folder.</summary>
public sealed class KerberosRealm(string name) : IAsyncDisposable
{
    private const int HeaderStart = 4;
    private readonly TemporaryDirectory _folder = new();
    private readonly int _port = Ports.Free();
    private TestProcess? _kdc;

    /// <summary>What has a program belong to this realm.</summary>
    public IReadOnlyDictionary<string, string> Environment => new Dictionary<string, string>
    {
        ["KRB5_CONFIG"] = _folder.PathOf("krb5.conf"),
        ["KRB5_KDC_PROFILE"] = _folder.PathOf("kdc.conf"),
        ["KRB5CCNAME"] = $"FILE:{_folder.PathOf("no-tickets")}",
        ["KRB5RCACHEDIR"] = _folder.Path,
        ["JAVA_TOOL_OPTIONS"] = $"-Djava.security.krb5.conf={_folder.PathOf("krb5.conf")}",
    };

    /// <summary>Starts the KDC, which knows these principals; the key of each lies in a keytab of its first part.</summary>
    public async Task StartAsync(params string[] principals)
    {
        Write("krb5.conf", "[libdefaults]", $"default_realm = {name}", "dns_lookup_kdc = false", "dns_lookup_realm = false",
            "dns_canonicalize_hostname = false", "rdns = false", "udp_preference_limit = 1",
            "[realms]", $"{name} = {{", $"kdc = 127.0.0.1:{_port}", "}");
        Write("kdc.conf", "[kdcdefaults]", "kdc_listen = \"\"", $"kdc_tcp_listen = 127.0.0.1:{_port}",
            "[realms]", $"{name} = {{", $"database_name = {_folder.PathOf("principal")}", $"key_stash_file = {_folder.PathOf("stash")}", "}");
        await DoAsync("/usr/sbin/kdb5_util", "create", "-s", "-P", "master");
        foreach (var principal in principals)
        {
            await DoAsync("/usr/sbin/kadmin.local", "-q", $"addprinc -randkey {principal}");
            await DoAsync("/usr/sbin/kadmin.local", "-q", $"ktadd -k {Keytab(principal)} {principal}");
        }
        _kdc = CommandOf("/usr/sbin/krb5kdc", ["-n"]).Start();
        await _kdc.UntilLineAsync("starting");
    }

    /// <summary>The file with the key of a principal; those that differ in their second part share one.</summary>
    public string Keytab(string principal) => _folder.PathOf($"{principal.Split('/')[0]}.keytab");

    /// <summary>Writes a file; returns its path.</summary>
    public string Write(string file, params string[] lines) => _folder.Write(file, lines);

    /// <summary>Gets tickets for a principal, as people do at a terminal; returns the cache for KRB5CCNAME.</summary>
    public async Task<string> KinitAsync(string principal, params string[] services)
    {
        var cache = _folder.PathOf($"{principal}-{services.Length}.tickets");
        await DoAsync("kinit", "-c", cache, "-k", "-t", Keytab(principal), principal);
        foreach (var service in services)
            await DoAsync("kvno", "-c", cache, service);
        return $"FILE:{cache}";
    }

    /// <summary>Tickets of somebody whose clock is off: the cache says so in its header, where kinit notes it.</summary>
    public async Task<string> KinitWithWrongClockAsync(string principal, string service, int seconds)
    {
        var cache = (await KinitAsync(principal, service))["FILE:".Length..];
        var tickets = await File.ReadAllBytesAsync(cache);
        var headerEnd = HeaderStart + BinaryPrimitives.ReadInt16BigEndian(tickets.AsSpan(2));
        var offset = new byte[12];
        (offset[1], offset[3]) = (1, 8);
        BinaryPrimitives.WriteInt32BigEndian(offset.AsSpan(4), seconds);
        await File.WriteAllBytesAsync(cache, [.. tickets[..2], 0, (byte)offset.Length, .. offset, .. tickets[headerEnd..]]);
        return $"FILE:{cache}";
    }

    /// <summary>Runs a program to its end as somebody of this realm, with the tickets of a cache.</summary>
    public async Task<(int ExitCode, string Output)> RunAsync(string? tickets, string? input, string command, params string[] arguments)
    {
        var program = CommandOf(command, arguments).WithVariables(tickets is null ? [] : [new("KRB5CCNAME", tickets)]);
        var (exitCode, output) = await (program with { Input = input }).RunAsync();
        return (exitCode, output);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_kdc is not null)
            await _kdc.DisposeAsync();
        _folder.Dispose();
    }

    private Task DoAsync(string command, params string[] arguments) => CommandOf(command, arguments).SucceedAsync();

    private TestCommand CommandOf(string program, string[] arguments) =>
        new TestCommand(program, arguments).WithVariables(Environment);
}
