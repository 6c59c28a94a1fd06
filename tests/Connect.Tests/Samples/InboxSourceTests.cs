using Platform.Connect;
using Platform.Connect.TestKit;

namespace Inbox;

public sealed class InboxSourceTests
{
    [Fact]
    public async Task A_restarted_task_skips_the_files_that_are_committed()
    {
        var folder = Directory.CreateTempSubdirectory();
        await using var driver = new SourceTaskDriver(new InboxSource(), new Config(("folder", folder.FullName), ("topic", "inbox")));
        await File.WriteAllTextAsync(Path.Combine(folder.FullName, "a"), "first");
        await driver.StartAsync();
        await driver.ReadAsync(1);
        await driver.CommitAsync();

        await File.WriteAllTextAsync(Path.Combine(folder.FullName, "b"), "second");
        await driver.StartAsync();

        Assert.Equal("second", Assert.Single(await driver.PollAsync()).Value.Value.AsString());
        Assert.Empty(await driver.PollAsync());
        folder.Delete(recursive: true);
    }
}
