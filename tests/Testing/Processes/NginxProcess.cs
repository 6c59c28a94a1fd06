namespace Platform.Testing;

/// <summary>nginx on a free port and in a temporary directory.</summary>
public sealed class NginxProcess : TestProcess
{
    private readonly TemporaryDirectory _directory = new();

    public Uri Url { get; } = new($"http://127.0.0.1:{Ports.Free()}");

    public static async Task<NginxProcess> StartAsync(string upstream, string location)
    {
        var nginx = new NginxProcess();
        await File.WriteAllTextAsync(nginx._directory.PathOf("nginx.conf"), $$"""
            daemon off; master_process off; pid nginx.pid;
            events { }
            http {
                access_log off;
                client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
                {{upstream}}
                server { listen {{nginx.Url.Authority}}; {{location}} }
            }
            """);
        nginx.Launch(new TestCommand("/usr/sbin/nginx", "-p", nginx._directory.Path, "-c", "nginx.conf", "-e", "stderr"));
        await nginx.UntilListeningAsync(nginx.Url.Port);
        return nginx;
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        _directory.Dispose();
    }
}
