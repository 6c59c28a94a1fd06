using System.Net;

namespace Platform.Dashboard.Tests.SignIn;

/// <summary>Sign-ins by a provider of OpenID Connect, which runs in the test.</summary>
public sealed class OidcTests : IAsyncLifetime
{
    private readonly string _secret = Path.GetTempFileName();
    private TestProvider _provider = null!;
    private SecuredConsole _console = null!;

    public async Task InitializeAsync()
    {
        await File.WriteAllTextAsync(_secret, $"{TestProvider.Secret}\n");
        _provider = await TestProvider.StartAsync();
        await StartConsoleAsync(rolesClaim: "groups");
    }

    private async Task StartConsoleAsync(string rolesClaim)
    {
        _console = await SecuredConsole.StartAsync(options => options with
        {
            SignIn = new()
            {
                Oidc = new()
                {
                    Issuer = new Uri(_provider.Issuer),
                    ClientId = TestProvider.Client,
                    ClientSecretFile = _secret,
                    RolesClaim = rolesClaim,
                    Roles = new Dictionary<Role, IReadOnlyList<string>> { [Role.Viewer] = ["staff"], [Role.Operator] = ["kafka"] },
                },
            },
        });
    }

    public async Task DisposeAsync()
    {
        await _console.DisposeAsync();
        await _provider.DisposeAsync();
        File.Delete(_secret);
    }

    [Fact]
    public async Task Groups_of_the_provider_give_the_highest_role()
    {
        _provider.Groups = ["kafka", "staff", "others"];
        using var http = _console.NewClient();

        Assert.Equal("/c/test/topics", (await SignInAsync(http, "/c/test/topics")).Headers.Location?.OriginalString);
        Assert.Matches("<b>zoe</b>\\s*operator", await http.GetStringAsync("/c/test/topics"));
    }

    [Theory]
    [InlineData("realm_access.roles", "realm_access", """{"roles":["other","kafka"]}""", "/")]
    [InlineData("resource_access.my.app.roles", "resource_access", """{"my.app":{"roles":["kafka"]}}""", "/")]
    [InlineData("https://example.com/roles", "https://example.com/roles", """["kafka"]""", "/")]
    [InlineData("resource_access.mine.roles", "resource_access", """{"other":{"roles":["kafka"]}}""", "/login?failure=role")]
    [Trait("Suite", "Slow")]
    public async Task Roles_can_be_in_a_nested_claim(string path, string claim, string json, string location)
    {
        await _console.DisposeAsync();
        await StartConsoleAsync(path);
        _provider.Claims[claim] = System.Text.Json.JsonElement.Parse(json);
        using var http = _console.NewClient();

        Assert.Equal(location, (await SignInAsync(http, "/")).Headers.Location?.OriginalString);
    }

    [Theory]
    [InlineData]
    [InlineData("client_secret_basic")]
    [InlineData("client_secret_basic", "client_secret_post")]
    public async Task A_provider_may_accept_the_client_secret_only_by_HTTP_Basic(params string[] advertised)
    {
        _provider.Groups = ["kafka"];
        _provider.RequiresBasic = true;
        _provider.AdvertisedMethods = advertised;
        using var http = _console.NewClient();

        Assert.Equal("/", (await SignInAsync(http, "/")).Headers.Location?.OriginalString);
    }

    [Fact, Against(Attempt.TrickedSignIn)]
    public async Task Nobody_gets_in_without_a_role()
    {
        _provider.Groups = ["others"];
        using var http = _console.NewClient();

        var answer = await SignInAsync(http, "/");

        Assert.Equal("/login?failure=role", answer.Headers.Location?.OriginalString);
        Assert.Contains("your account has no role in this dashboard", await http.GetStringAsync(answer.Headers.Location), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.Redirect, (await http.GetAsync("/c/test")).StatusCode);
    }

    [Fact, Against(Attempt.TrickedSignIn)]
    public async Task A_token_for_another_question_is_refused()
    {
        (_provider.Groups, _provider.WrongNonce) = (["kafka"], "another");
        using var http = _console.NewClient();

        Assert.Equal("/login?failure=provider", (await SignInAsync(http, "/")).Headers.Location?.OriginalString);
    }

    [Fact, Against(Attempt.TrickedSignIn)]
    public async Task A_way_back_that_began_in_another_browser_is_refused()
    {
        _provider.Groups = ["kafka"];
        using var thief = _console.NewClient();
        using var victim = _console.NewClient();
        var back = await FollowAsync(thief, await thief.GetAsync("/login/oidc"));

        Assert.Equal("/login?failure=provider", (await victim.GetAsync(back)).Headers.Location?.OriginalString);
        Assert.Equal("/login?failure=provider", (await victim.GetAsync("/signin-oidc?code=1&state=made%0D%0Aup")).Headers.Location?.OriginalString);
    }

    [Fact, Against(Attempt.TrickedSignIn)]
    public async Task Nobody_is_led_to_other_sites()
    {
        _provider.Groups = ["kafka"];
        using var http = _console.NewClient();

        Assert.Equal("/", (await SignInAsync(http, "//elsewhere.example/")).Headers.Location?.OriginalString);
    }

    [Fact]
    public async Task A_provider_that_is_away_is_told()
    {
        await _provider.DisposeAsync();
        using var http = _console.NewClient();

        var answer = await http.GetAsync("/login/oidc");

        Assert.Equal((HttpStatusCode.Redirect, "/login?failure=provider"), (answer.StatusCode, answer.Headers.Location?.OriginalString));
    }

    // As a browser does: to the provider, and from there back.
    private static async Task<HttpResponseMessage> SignInAsync(HttpClient http, string page) =>
        await http.GetAsync(await FollowAsync(http, await http.GetAsync($"/login/oidc?returnUrl={Uri.EscapeDataString(page)}")));

    private static async Task<Uri> FollowAsync(HttpClient http, HttpResponseMessage answer) => (await http.GetAsync(answer.Headers.Location)).Headers.Location!;
}
