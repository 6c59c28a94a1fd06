using Platform.Commands;

namespace Platform.Tests.Cli;

/// <summary>Values that are not numbers, in options and arguments of any command.</summary>
public sealed class InvalidNumberTests
{
    [Theory]
    [InlineData("groups undo billing --change abc", "--change takes a whole number, not 'abc'")]
    [InlineData("backup create /backups --keep 1.5", "--keep takes a whole number, not '1.5'")]
    [InlineData("backup create /backups --keep 99999999999", "99999999999 is out of range for --keep")]
    [InlineData("brokers drain one", "<id> takes a whole number, not 'one'")]
    [InlineData("backup create /backups --keep 2 --unknown", null)]
    public void The_message_names_the_option_and_the_value(string command, string? message) =>
        Assert.Equal(message, InvalidNumbers.Explain(CommandLine.Parse(CommandLine.Create(), command.Split(' '))));
}
