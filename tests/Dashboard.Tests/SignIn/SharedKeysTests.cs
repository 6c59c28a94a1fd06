using System.Net;
using Platform.Dashboard.Hosting;

namespace Platform.Dashboard.Tests.SignIn;

/// <summary>Consoles that share the folder of keys: one after a restart, or several behind one proxy.</summary>
public sealed class SharedKeysTests : IAsyncLifetime
{
    private SecuredConsole _console = null!;

    public async Task InitializeAsync() => _console = await SecuredConsole.StartAsync(WithKeys);

    public async Task DisposeAsync() => await _console.DisposeAsync();

    [Fact, Against(Attempt.CookieOfAnotherConsole)]
    public async Task Who_has_signed_in_stays_so_after_a_restart()
    {
        var cookie = await SignInAsync();
        await RestartAsync();

        Assert.Equal(HttpStatusCode.NoContent, await AskAsync(cookie));
    }

    [Fact, Against(Attempt.CookieOfAnotherConsole)]
    public async Task Who_has_signed_in_at_one_console_has_at_all_that_have_its_keys()
    {
        var cookie = await SignInAsync();
        await using var first = _console.App;
        await _console.StartAgainAsync(WithKeys);

        Assert.NotEqual(DashboardHost.AddressOf(first), _console.Address);
        Assert.Equal(HttpStatusCode.NoContent, await AskAsync(cookie));
    }

    [Fact]
    public async Task And_who_has_signed_out_too()
    {
        var cookie = await SignInAsync();
        using (var http = NewClient(cookie))
            await http.PostAsync("/logout", null);
        await RestartAsync();

        Assert.Equal(HttpStatusCode.Redirect, await AskAsync(cookie));
    }

    [Fact]
    public async Task Only_their_owner_may_read_the_keys()
    {
        await SignInAsync();

        if (!OperatingSystem.IsWindows())
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute, File.GetUnixFileMode(_console.KeysDirectory));
    }

    private static DashboardOptions WithKeys(DashboardOptions options) =>
        options with { SignIn = options.SignIn! with { KeysDirectory = Path.Combine(Path.GetDirectoryName(options.SignIn.UsersFile)!, "keys") } };

    private async Task RestartAsync()
    {
        await _console.App.DisposeAsync();
        await _console.StartAgainAsync(WithKeys);
    }

    // As behind a proxy, so that the port is not in the cookie's name.
    private HttpClient NewClient(string? cookie = null)
    {
        var http = _console.NewClient();
        http.DefaultRequestHeaders.Add("X-Forwarded-Proto", "https");
        if (cookie is not null)
            http.DefaultRequestHeaders.Add("Cookie", cookie);
        return http;
    }

    private async Task<string> SignInAsync()
    {
        using var http = NewClient();
        return (await SecuredConsole.PostAsync(http, "viewer", "viewer!")).Headers.GetValues("Set-Cookie").Single().Split(';')[0];
    }

    private async Task<HttpStatusCode> AskAsync(string cookie)
    {
        using var http = NewClient(cookie);
        return (await http.GetAsync("/session")).StatusCode;
    }
}
