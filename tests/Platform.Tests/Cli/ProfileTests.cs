using static Platform.Tests.Cli.CliCluster;

namespace Platform.Tests.Cli;

/// <summary>Saved cluster profiles.</summary>
[Collection(nameof(CliCluster))]
public sealed class ProfileTests(CliCluster cluster)
{
    [Fact]
    public async Task Secrets_are_saved_for_the_owner_only_and_never_shown()
    {
        var password = cluster.Write("only \\ an example é\n");

        await SucceedAsync($"profiles set secret -b {cluster.Servers} --user admin --registry-user admin",
            "--password-file", password, "--registry-password-file", password, "--schema-registry", cluster.Registry.Replace("//", "//admin:example@"));

        var path = PathOf("secret");
        Assert.Equal("only \\ an example é", Hosting.ClientProperties.Load(path)["sasl.password"]);
        if (!OperatingSystem.IsWindows())
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(path));
        var shown = await SucceedAsync("profiles show secret") + await SucceedAsync("profiles list --json");
        Assert.Contains("sasl.username=admin", shown);
        Assert.DoesNotContain("example", shown);
    }

    [Fact]
    public async Task The_api_timeout_comes_from_the_command_config()
    {
        var config = cluster.Write("default.api.timeout.ms=300");

        var result = await RunAsync($"topics list -b 127.0.0.1:{Ports.Free()} --command-config", config);

        Assert.Contains("timed out after 300 ms", result.Errors);
    }

    [Fact]
    public async Task An_invalid_api_timeout_is_only_a_warning()
    {
        var config = cluster.Write("default.api.timeout.ms=soon");

        var result = await RunAsync($"topics list -b {cluster.Servers} --command-config", config);

        Assert.Equal(0, result.ExitCode);
        Assert.Contains("default.api.timeout.ms", result.Errors);
    }

    [Fact]
    public async Task An_address_on_the_command_line_does_not_get_the_current_profile()
    {
        await SucceedAsync($"profiles set broken -b {cluster.Servers} --schema-registry {cluster.Registry}");
        await File.AppendAllTextAsync(PathOf("broken"), "security.protocol=UNKNOWN\nbasic.auth.user.info=invalid\n");
        await SucceedAsync("profiles use broken");
        try
        {
            Assert.Contains("not UNKNOWN (profile broken, bootstrap server", (await RunAsync("topics list")).Errors);
            Assert.Contains("basic.auth.user.info", (await RunAsync("schemas list")).Errors);
            await SucceedAsync($"topics list -b {cluster.Servers}");
            await SucceedAsync($"schemas list --schema-registry {cluster.Registry}");
            await SucceedAsync("topics list --profile test");
            Assert.Contains("Specify --schema-registry", (await RunAsync($"consume any --decode -b {cluster.Servers}")).Errors);

            await SucceedAsync("profiles delete broken");
            Assert.DoesNotContain("\"isCurrent\":true", await SucceedAsync("profiles list --json"));
        }
        finally
        {
            await SucceedAsync("profiles use test");
        }
    }

    [Fact]
    public async Task A_SQL_statement_goes_to_the_server_of_the_profile_and_never_to_the_local_one()
    {
        var url = $"http://127.0.0.1:{Ports.Free()}";
        await SucceedAsync($"profiles set with-sql -b {cluster.Servers} --set sql.url={url}");

        Assert.Contains(url, (await RunAsync("sql --profile with-sql -e", "SHOW STREAMS;")).Errors);
        Assert.Contains("the sql.url of this cluster is unknown", (await RunAsync("sql -e", "SHOW STREAMS;")).Errors);
    }

    [Fact]
    public async Task Properties_are_imported_changed_and_removed()
    {
        await SucceedAsync("profiles set edited --command-config", cluster.Write($"bootstrap.servers={cluster.Servers}\nssl.ca.location=ca.pem\na=1\n"));
        await SucceedAsync("profiles set edited --set b=2 --delete a");

        Assert.Equal(
            $"b=2\nbootstrap.servers={cluster.Servers}\nssl.ca.location={Path.GetFullPath("ca.pem")}", (await SucceedAsync("profiles show edited")).Trim());
    }

    [Theory]
    [InlineData("profiles set invalid --set sasl.password=example", "is a secret")]
    [InlineData("profiles set invalid --set security.protocol=TLS", "profile invalid was not saved: security.protocol")]
    [InlineData("profiles set invalid --schema-registry registry", "must be an HTTP or HTTPS URL")]
    [InlineData("profiles set a/b", "up to 64 letters")]
    [InlineData("profiles use invalid", "profile invalid does not exist")]
    [InlineData("topics list --profile invalid", "profile invalid does not exist")]
    public async Task Invalid_profiles_are_rejected(string command, string expected)
    {
        var result = await RunAsync(command);

        Assert.Equal(2, result.ExitCode);
        Assert.Contains(expected, result.Errors);
        Assert.False(File.Exists(PathOf("invalid")));
    }

    private string PathOf(string name) => Path.Combine(cluster.Folder, "platform", "profiles", $"{name}.properties");
}
