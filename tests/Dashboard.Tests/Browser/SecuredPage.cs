using Microsoft.Playwright;
using Platform.Dashboard.Tests.SignIn;

namespace Platform.Dashboard.Tests.Browser;

/// <summary>A console with a user for each role, and a person in front of a browser.</summary>
[Collection(BrowserCollection.Name), Requires(Need.Browser)]
public abstract class SecuredPage(Chromium chromium) : IAsyncLifetime
{
    private SecuredConsole _console = null!;

    protected Uri Address => _console.Address;

    protected IPage Page { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        _console = await SecuredConsole.StartAsync();
        Page = await chromium.NewPageAsync(Address);
    }

    public async Task DisposeAsync()
    {
        await Page.Context.DisposeAsync();
        await _console.DisposeAsync();
    }

    protected async Task SignInAsync(string name, string back = "/")
    {
        await Page.GotoAsync($"/login?returnUrl={Uri.EscapeDataString(back)}");
        await Page.FillAsync("#name", name);
        await Page.FillAsync("#password", $"{name}!");
        await Page.ClickAsync("button");
    }
}
