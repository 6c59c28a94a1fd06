using static Microsoft.Playwright.Assertions;

namespace Platform.Dashboard.Tests.Browser;

public sealed class UserPageTests(Chromium chromium) : PlatformPage(chromium)
{
    [Fact]
    public async Task A_user_is_added_gets_another_password_and_is_deleted()
    {
        await Page.OpenAsync("/c/local/users");
        await Expect(Page.Locator(".empty")).ToContainTextAsync("No SCRAM users", Patient);

        await Button("Add user").ClickAsync();
        await Page.FillAsync("#user-name", "alice");
        await Page.FillAsync("#user-password", "wonder");
        await Page.AssertUsableAsync();
        await InDialog("Add").ClickAsync();
        await Expect(Page.Locator("tbody")).ToContainTextAsync("SCRAM-SHA-256, SCRAM-SHA-512", Patient);
        Assert.Equal("alice", Assert.Single(await Admin.DescribeScramUsersAsync()).Name);

        await Button("Set the password of alice").ClickAsync();
        await Page.FillAsync("#user-password", "land");
        await InDialog("Set password").ClickAsync();
        await Expect(Page.Locator("main")).Not.ToContainTextAsync("land");

        await Button("Delete alice").ClickAsync();
        await Page.FillAsync("#confirm-name", "alice");
        await InDialog("Delete user").ClickAsync();
        await Expect(Page.Locator(".empty")).ToContainTextAsync("No SCRAM users", Patient);
        Assert.Empty(await Admin.DescribeScramUsersAsync());
    }
}
