using Microsoft.Extensions.Logging.Abstractions;
using Platform.Dashboard.Accounts;

namespace Platform.Dashboard.Tests.Accounts;

/// <summary>The users file changes while the dashboard runs.</summary>
public sealed class UserDirectoryTests : IDisposable
{
    private static readonly PasswordHash Password = PasswordHash.Of("a-long-password");
    private readonly string _folder = Directory.CreateTempSubdirectory("platform-users-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact, Requires(Need.Unix)]
    public void A_user_is_removed_when_Kubernetes_swaps_the_directory_behind_a_symlink()
    {
        var data = Path.Combine(_folder, "..data");
        Directory.CreateSymbolicLink(data, WriteVersion("one", "bob"));
        var users = new UserDirectory(File.CreateSymbolicLink(Path.Combine(_folder, "users"), "..data/users").FullName, NullLogger.Instance);
        Assert.NotNull(users.Find("bob"));

        Directory.Delete(data);
        Directory.CreateSymbolicLink(data, WriteVersion("two", "eve"));

        Assert.Null(users.Find("bob"));
        Assert.NotNull(users.Find("eve"));
    }

    // All versions have the same size and modification time.
    private string WriteVersion(string name, string user)
    {
        var directory = Directory.CreateDirectory(Path.Combine(_folder, name)).FullName;
        var file = Path.Combine(directory, "users");
        File.WriteAllText(file, UserFile.Write([new ConsoleUser(user, Password, Role.Admin)]));
        File.SetLastWriteTimeUtc(file, DateTime.UnixEpoch);
        return directory;
    }
}
