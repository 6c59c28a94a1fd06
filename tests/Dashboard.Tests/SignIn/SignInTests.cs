using System.Net;
using System.Net.Http.Headers;
using Microsoft.Extensions.DependencyInjection;
using Platform.Dashboard.Auditing;

namespace Platform.Dashboard.Tests.SignIn;

public sealed class SignInTests : IAsyncLifetime
{
    private SecuredConsole _console = null!;

    public async Task InitializeAsync() => _console = await SecuredConsole.StartAsync();

    public async Task DisposeAsync() => await _console.DisposeAsync();

    [Fact]
    public async Task Whoever_opens_a_page_is_led_to_the_sign_in_and_back()
    {
        using var http = _console.NewClient();

        var refused = await http.GetAsync("/c/test/topics?q=o");
        var signedIn = await SecuredConsole.PostAsync(http, "viewer", "viewer!", "/c/test/topics?q=o");

        Assert.Equal("/login?returnUrl=%2Fc%2Ftest%2Ftopics%3Fq%3Do", refused.Headers.Location?.OriginalString);
        Assert.Equal("/c/test/topics?q=o", signedIn.Headers.Location?.OriginalString);
        Assert.Contains("orders", await http.GetStringAsync("/c/test/topics"), StringComparison.Ordinal);
    }

    [Theory, Against(Attempt.TrickedSignIn)]
    [InlineData("//elsewhere.example/")]
    [InlineData("/\\elsewhere.example/")]
    [InlineData("https://elsewhere.example/")]
    [InlineData("/\t/elsewhere.example")]
    [InlineData("")]
    public async Task Nobody_is_led_to_other_sites(string back)
    {
        using var http = _console.NewClient();

        Assert.Equal("/", (await SecuredConsole.PostAsync(http, "viewer", "viewer!", back)).Headers.Location?.OriginalString);
    }

    [Fact]
    public async Task An_unknown_user_and_a_wrong_password_get_the_same_answer()
    {
        using var http = _console.NewClient();

        var unknown = await SecuredConsole.PostAsync(http, "nobody", "secret-word");
        var wrong = await SecuredConsole.PostAsync(http, "viewer", "secret-word");

        Assert.Equal((HttpStatusCode.Unauthorized, HttpStatusCode.Unauthorized), (unknown.StatusCode, wrong.StatusCode));
        foreach (var page in new[] { await unknown.Content.ReadAsStringAsync(), await wrong.Content.ReadAsStringAsync() })
        {
            Assert.Contains("Invalid user name or password.", page, StringComparison.Ordinal);
            Assert.DoesNotContain("secret-word", page, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task The_cookie_is_kept_from_scripts_and_other_sites()
    {
        using var http = _console.NewClient();

        var cookie = (await SecuredConsole.PostAsync(http, "viewer", "viewer!")).Headers.GetValues("Set-Cookie").Single();

        Assert.StartsWith($"platform-{_console.Address.Port}=", cookie, StringComparison.Ordinal);
        Assert.EndsWith("; path=/; samesite=lax; httponly", cookie, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Behind_a_proxy_with_https_the_cookie_belongs_to_this_host_alone()
    {
        using var http = _console.NewClient();
        http.DefaultRequestHeaders.Add("X-Forwarded-Proto", "https");

        var cookie = (await SecuredConsole.PostAsync(http, "viewer", "viewer!")).Headers.GetValues("Set-Cookie").Single();

        Assert.StartsWith("__Host-platform=", cookie, StringComparison.Ordinal);
        Assert.EndsWith("; path=/; secure; samesite=lax; httponly", cookie, StringComparison.Ordinal);
    }

    [Fact]
    public async Task After_a_sign_out_a_copy_of_the_cookie_is_worth_nothing()
    {
        using var http = _console.NewClient();
        var cookie = (await SecuredConsole.PostAsync(http, "viewer", "viewer!")).Headers.GetValues("Set-Cookie").Single().Split(';')[0];
        using var thief = _console.NewClient();
        thief.DefaultRequestHeaders.Add("Cookie", cookie);
        Assert.Equal(HttpStatusCode.NoContent, (await thief.GetAsync("/session")).StatusCode);

        await http.PostAsync("/logout", null);

        Assert.Equal(HttpStatusCode.Redirect, (await thief.GetAsync("/session")).StatusCode);
    }

    [Fact, Against(Attempt.PageOfAnotherSite)]
    public async Task A_form_of_another_site_is_refused()
    {
        using var http = await _console.SignInAsync("admin");
        http.DefaultRequestHeaders.Add("Origin", "http://127.0.0.1:1");

        Assert.Equal(HttpStatusCode.Forbidden, (await http.PostAsync("/logout", null)).StatusCode);
        var session = await http.GetAsync("/session");
        Assert.Equal(HttpStatusCode.NoContent, session.StatusCode);
        Assert.DoesNotContain(session.Headers, static header => header.Key.StartsWith("Access-Control-", StringComparison.OrdinalIgnoreCase));
    }

    [Fact]
    public async Task A_form_that_was_not_on_our_page_signs_nobody_in()
    {
        using var http = _console.NewClient();

        var answer = await http.PostAsync("/login", new FormUrlEncodedContent([new("name", "viewer"), new("password", "viewer!")]));

        Assert.Equal(HttpStatusCode.Unauthorized, answer.StatusCode);
        Assert.Contains("The sign-in form has expired", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("viewer!", HttpStatusCode.OK)]
    [InlineData("wrong", HttpStatusCode.Unauthorized)]
    public async Task Programs_send_user_and_password_with_each_request(string password, HttpStatusCode expected)
    {
        using var prometheus = new HttpClient { BaseAddress = _console.Address };
        var sent = Convert.ToBase64String(Encoding.UTF8.GetBytes($"viewer:{password}"));
        prometheus.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Basic", sent);

        Assert.Equal(expected, (await prometheus.GetAsync("/metrics")).StatusCode);
    }

    [Fact, Against(Attempt.ClickAfterALostRole)]
    public async Task Whoever_is_taken_out_of_the_file_is_out()
    {
        using var http = await _console.SignInAsync("viewer");

        _console.Write([SecuredConsole.UserOf("admin", Role.Admin)]);

        Assert.Equal(HttpStatusCode.Redirect, (await http.GetAsync("/c/test")).StatusCode);
    }

    [Fact]
    public async Task One_sign_in_opens_all_clusters()
    {
        await using var console = await SecuredConsole.StartAsync(options =>
            options with { MoreClusters = [new DashboardOptions { ClusterName = "other", BootstrapServers = "127.0.0.1:1" }] });
        using var nobody = console.NewClient();
        using var viewer = await console.SignInAsync("viewer");

        var refused = await nobody.GetAsync("/c/other/topics");
        Assert.Equal((HttpStatusCode.Redirect, "/login?returnUrl=%2Fc%2Fother%2Ftopics"), (refused.StatusCode, refused.Headers.Location?.OriginalString));
        Assert.Equal(HttpStatusCode.OK, (await viewer.GetAsync("/c/other/topics")).StatusCode);
        await viewer.PostAsync("/logout", null);
        Assert.Equal(HttpStatusCode.Redirect, (await viewer.GetAsync("/c/other/topics")).StatusCode);
    }

    [Fact]
    public async Task The_audit_names_who_signed_in_and_counts_refusals()
    {
        using var http = _console.NewClient();
        await SecuredConsole.PostAsync(http, "my-password", "my-password");
        await SecuredConsole.PostAsync(http, "operator", "operator!");
        await http.PostAsync("/logout", null);

        var entries = _console.App.Services.GetRequiredService<AuditTrail>().Entries.Reverse().Select(entry => (entry.Who, entry.Action, entry.Failure));

        Assert.Equal(
            [("unknown", "sign in", "rejected: invalid user name or password"), ("operator", "sign in", null), ("operator", "sign out", null)], entries);
    }
}
