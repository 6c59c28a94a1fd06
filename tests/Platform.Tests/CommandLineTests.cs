using System.CommandLine;
using Platform.Client;
using Platform.Commands;
using Platform.Protocol;

namespace Platform.Tests;

/// <summary>How people type commands.</summary>
public sealed class CommandLineTests
{
    private static readonly RootCommand Root = CommandLine.Create();

    [Theory]
    [InlineData("topics --bootstrap-server b:9092 create orders --partitions 3", "topics create --bootstrap-server b:9092 orders --partitions 3")]
    [InlineData("topics -b b:9092 list", "topics list -b b:9092")]
    [InlineData("topics create list -b b:9092", "topics create list -b b:9092")]
    [InlineData("broker --override list=1 list", "broker --override list=1 list")]
    [InlineData("topics --help", "topics --help")]
    public void Options_may_stand_before_the_verb(string typed, string meant)
    {
        var root = CommandLine.Create();

        var words = CommandLine.VerbFirst(root, typed.Split(' '));

        Assert.Equal(meant.Split(' '), words);
        Assert.Empty(root.Parse(words).Errors);
    }

    [Theory]
    [InlineData("-K:", ":")]
    [InlineData("-K=", "=")]
    [InlineData("-K::", "::")]
    [InlineData("-K,", ",")]
    [InlineData("-K=:", ":")]
    [InlineData("--key-separator=:", ":")]
    public void The_key_separator_may_be_attached_as_in_kcat(string typed, string separator)
    {
        var parsed = CommandLine.Parse(Root, ["produce", "orders", typed, "-z", "gzip"]);

        Assert.Empty(parsed.Errors);
        Assert.Equal(separator, parsed.GetValue<string>("--key-separator"));
    }

    [Theory]
    [InlineData("", "con", "configs connect connectors console-users consume")]
    [InlineData("schemas", "", "check delete get list register")]
    [InlineData("consume orders", "--to", "--to-end")]
    [InlineData("consume orders --to-end", "--he", "--help")]
    [InlineData("produce orders --input-format", "", "csv json lines")]
    [InlineData("produce orders --input-format =", "j", "json")]
    [InlineData("produce orders -z", "z", "zstd")]
    [InlineData("produce orders --file", "", "")]
    [InlineData("completion", "", "bash fish powershell zsh")]
    public void Completion_follows_the_declarations(string words, string prefix, string expected) => Assert.Equal(
        expected, string.Join(' ', CompletionCommand.Candidates(Root, words.Split(' '), prefix)));

    [Theory]
    [InlineData("2026-02-01T10:00:00Z", 1769940000000)]
    [InlineData("2026-02-01 11:00+01:00", 1769940000000)]
    [InlineData("1769940000000", 1769940000000)]
    [InlineData("2h", 1769940000000)]
    [InlineData("99999d", 0)]
    public void A_time_is_ISO_8601_or_milliseconds_or_an_age(string text, long expected) =>
        Assert.Equal(expected, TimeArgument.Parse("--from-time", text, new DateTimeOffset(2026, 2, 1, 12, 0, 0, TimeSpan.Zero)));

    [Theory]
    [InlineData("01.02.2026")]
    [InlineData("12:00")]
    [InlineData("20260201")]
    [InlineData("1769940000")]
    [InlineData("")]
    public void An_ambiguous_time_is_rejected_with_the_accepted_formats(string text) =>
        Assert.Contains("ISO 8601", Assert.Throws<CommandException>(() => TimeArgument.Parse("--from-time", text, DateTimeOffset.UnixEpoch)).Message);

    [Fact, Against(Attempt.SearchForPasswords)]
    public void Passwords_are_in_files_and_never_among_the_words_that_others_see_in_the_list_of_processes() => Assert.All(
        Options(CommandLine.Create()).Where(static option => option.Name.Contains("password", StringComparison.Ordinal)),
        static option => Assert.EndsWith("-file", option.Name, StringComparison.Ordinal));

    [Fact, Against(Attempt.NodeWithAWrongPassword)]
    public async Task A_server_that_a_cluster_refuses_ends_with_a_sentence() => Assert.Equal(
        ExitCodes.Failed, await RoleCommand.RunAsync(_ => throw new KafkaException(ErrorCode.SaslAuthenticationFailed, "wrong password"), default));

    private static IEnumerable<Option> Options(Command command) => command.Options.Concat(command.Subcommands.SelectMany(Options));
}
