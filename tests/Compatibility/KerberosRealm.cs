using System.Buffers.Binary;
using Platform.Testing;

namespace Platform.Compatibility;

/// <summary>A realm of Kerberos with a KDC of its own on loopback. All that belongs to it lies in one temporary folder.</summary>
public sealed class KerberosRealm(string name) : IAsyncDisposable
{
    private const int HeaderStart = 4;
    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RunLimit = TimeSpan.FromSeconds(60);
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("kerberos-");
    private readonly int _port = Ports.Free();
    private Process? _kdc;

    /// <summary>What has a program belong to this realm.</summary>
    public IReadOnlyDictionary<string, string> Environment => new Dictionary<string, string>
    {
        ["KRB5_CONFIG"] = PathOf("krb5.conf"),
        ["KRB5_KDC_PROFILE"] = PathOf("kdc.conf"),
        ["KRB5CCNAME"] = $"FILE:{PathOf("no-tickets")}",
        ["KRB5RCACHEDIR"] = _folder.FullName,
        ["JAVA_TOOL_OPTIONS"] = $"-Djava.security.krb5.conf={PathOf("krb5.conf")}",
    };

    /// <summary>Starts the KDC, which knows these principals; the key of each lies in a keytab of its first part.</summary>
    public async Task StartAsync(params string[] principals)
    {
        Write("krb5.conf", "[libdefaults]", $"default_realm = {name}", "dns_lookup_kdc = false", "dns_lookup_realm = false",
            "dns_canonicalize_hostname = false", "rdns = false", "udp_preference_limit = 1",
            "[realms]", $"{name} = {{", $"kdc = 127.0.0.1:{_port}", "}");
        Write("kdc.conf", "[kdcdefaults]", "kdc_listen = \"\"", $"kdc_tcp_listen = 127.0.0.1:{_port}",
            "[realms]", $"{name} = {{", $"database_name = {PathOf("principal")}", $"key_stash_file = {PathOf("stash")}", "}");
        await DoAsync("/usr/sbin/kdb5_util", "create", "-s", "-P", "master");
        foreach (var principal in principals)
        {
            await DoAsync("/usr/sbin/kadmin.local", "-q", $"addprinc -randkey {principal}");
            await DoAsync("/usr/sbin/kadmin.local", "-q", $"ktadd -k {Keytab(principal)} {principal}");
        }
        await ServeAsync();
    }

    /// <summary>The file with the key of a principal; those that differ in their second part share one.</summary>
    public string Keytab(string principal) => PathOf($"{principal.Split('/')[0]}.keytab");

    /// <summary>Writes a file; returns its path.</summary>
    public string Write(string file, params string[] lines)
    {
        File.WriteAllLines(PathOf(file), lines);
        return PathOf(file);
    }

    /// <summary>Gets tickets for a principal, as people do at a terminal; returns the cache for KRB5CCNAME.</summary>
    public async Task<string> KinitAsync(string principal, params string[] services)
    {
        var cache = PathOf($"{principal}-{services.Length}.tickets");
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
        using var process = Start(command, arguments, tickets);
        using var limit = new CancellationTokenSource(RunLimit);
        var output = process.StandardOutput.ReadToEndAsync(limit.Token);
        var errors = process.StandardError.ReadToEndAsync(limit.Token);
        await process.StandardInput.WriteAsync(input);
        process.StandardInput.Close();
        try
        {
            await process.WaitForExitAsync(limit.Token);
            return (process.ExitCode, await output + await errors);
        }
        finally
        {
            process.Kill(entireProcessTree: true);
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_kdc is { HasExited: false })
        {
            _kdc.Kill();
            await _kdc.WaitForExitAsync();
        }
        _kdc?.Dispose();
        _folder.Delete(recursive: true);
    }

    private string PathOf(string file) => Path.Combine(_folder.FullName, file);

    private async Task ServeAsync()
    {
        _kdc = Start("/usr/sbin/krb5kdc", ["-n"], tickets: null);
        // It says so when its port is open.
        while (await _kdc.StandardError.ReadLineAsync().WaitAsync(StartLimit) is { } line)
            if (line.Contains("starting", StringComparison.Ordinal))
                return;
        throw new InvalidOperationException("the KDC has ended");
    }

    private async Task DoAsync(string command, params string[] arguments)
    {
        var (exitCode, output) = await RunAsync(null, null, command, arguments);
        Assert.True(exitCode == 0, $"{command} {string.Join(' ', arguments)}: {output}");
    }

    private Process Start(string command, string[] arguments, string? tickets)
    {
        var start = new ProcessStartInfo(command, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var (variable, value) in Environment)
            start.Environment[variable] = value;
        if (tickets is not null)
            start.Environment["KRB5CCNAME"] = tickets;
        return Process.Start(start)!;
    }
}
