using Platform.Dashboard.Accounts;

namespace Platform.Dashboard.Tests.Accounts;

public sealed class UserFileTests
{
    private static readonly string Hash = PasswordHash.Of("secret-word", iterations: 1).Text;

    [Theory]
    [InlineData("\n")]
    [InlineData("\r\n")]
    [InlineData("\r")]
    public void Lines_end_in_any_way_after_any_beginning(string end)
    {
        var users = UserFile.Parse($"\uFEFF# who may{end}{end}alice:{Hash}:admin{end}  bob:{Hash}:viewer  ");

        Assert.Equal([("alice", Role.Admin), ("bob", Role.Viewer)], users.Select(user => (user.Name, user.Role)));
    }

    [Theory]
    [InlineData("alice", "line 3: expected name:password:role")]
    [InlineData("alice:secret-word:admin", "line 3: invalid password hash; expected pbkdf2-sha512")]
    [InlineData("alice:{0}:root", "line 3: the role must be viewer, reader, operator or admin")]
    [InlineData(":{0}:admin", "line 3: a user name must have 1 to 200 characters")]
    [InlineData("ali\u202Ece:{0}:admin", "line 3: a user name must not contain control characters")]
    [InlineData("bob:{0}:admin", "line 3: duplicate user name")]
    public void A_wrong_line_is_named_and_not_repeated(string line, string expected)
    {
        var failure = Assert.Throws<FormatException>(() => UserFile.Parse($"# users\nbob:{Hash}:admin\n{string.Format(null, line, Hash)}\n"));

        Assert.StartsWith(expected, failure.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret-word", failure.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(Hash, failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void What_is_written_can_be_read()
    {
        var users = UserFile.Parse(UserFile.Write([new ConsoleUser("Zoë Müller", PasswordHash.Of("pässword"), Role.Operator)]));

        var zoe = Assert.Single(users);
        Assert.True(zoe.Password.Matches("pässword"));
        Assert.False(zoe.Password.Matches("password"));
        Assert.Equal("ConsoleUser { Name = Zoë Müller, Password = (hidden), Role = Operator }", zoe.ToString());
    }
}
