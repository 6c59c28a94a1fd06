using System.CommandLine;
using System.Text;
using Platform.Commands;

namespace Platform.Tests;

/// <summary>docs/reference/commands.md is made from the commands; run with REWRITE=1 to write it anew.</summary>
public sealed class CommandPageTests
{
    private static readonly RootCommand Root = CommandLine.Create();

    [Fact]
    public async Task The_page_says_what_the_commands_say()
    {
        var page = Page();

        Manual.AssertPage("commands.md", page);
    }

    [Fact]
    public void Every_command_says_what_it_does() => Assert.All(
        Below("platform", Root), found => Assert.False(string.IsNullOrWhiteSpace(found.Command.Description), found.Name));

    private static string Page()
    {
        var page = new StringBuilder("""
            # Commands

            *Generated from the commands in `src/Platform/Commands` by `CommandPageTests`. Run it with `REWRITE=1` after a change.*

            `platform COMMAND --help` prints the same information. The exit code is 0 for success, 1 for a full or partial failure,
            2 for invalid arguments or configs, and 130 if Ctrl-C interrupted the command.

            """.ReplaceLineEndings("\n"));
        foreach (var verb in Visible(Root.Subcommands))
            foreach (var (name, command) in Below("platform " + verb.Name, verb))
                Section(page, name, command, isVerb: command == verb);
        return page.ToString();
    }

    private static IEnumerable<(string Name, Command Command)> Below(string name, Command command) =>
        Visible(command.Subcommands).SelectMany(child => Below($"{name} {child.Name}", child)).Prepend((name, command));

    private static void Section(StringBuilder page, string name, Command command, bool isVerb)
    {
        var arguments = string.Concat(Visible(command.Arguments).Select(argument => " " + Usage(argument)));
        page.Append($"\n{(isVerb ? "##" : "###")} `{name}{arguments}`\n\n{command.Description}\n");
        var rows = Visible(command.Arguments).Where(argument => !string.IsNullOrEmpty(argument.Description))
            .Select(argument => ($"`{argument.Name}`", "", argument.Description))
            .Concat(Visible(command.Options).Select(option => (Names(option), Standard(option), option.Description))).ToList();
        if (rows.Count == 0)
            return;
        page.Append("\n| option | default | |\n|--|--|--|\n");
        foreach (var (names, standard, text) in rows)
            page.Append($"| {names} | {standard} | {Cell(text)} |\n");
    }

    private static string Usage(Argument argument) =>
        (argument.Arity.MinimumNumberOfValues == 0 ? $"[{argument.Name}]" : argument.Name) + (argument.Arity.MaximumNumberOfValues > 1 ? "..." : "");

    private static string Names(Option option) =>
        string.Join(", ", option.Aliases.Prepend(option.Name).Distinct().OrderByDescending(name => name.Length).Select(name => $"`{name}`"))
        + (option.Required ? " (needed)" : "");

    private static string Standard(Option option) => !option.HasDefaultValue || option.ValueType == typeof(bool) ? "" : option.GetDefaultValue() switch
    {
        null or "" => "",
        string text => Code(text),
        System.Collections.IEnumerable list => string.Join(", ", list.Cast<object>().Select(item => Code($"{item}"))),
        var value => Code($"{value}"),
    };

    private static string Code(string text) => $"`{Cell(text)}`";

    private static string Cell(string? text) => (text ?? "").ReplaceLineEndings(" ").Replace("|", "\\|");

    private static IEnumerable<T> Visible<T>(IEnumerable<T> symbols) where T : Symbol => symbols.Where(symbol => !symbol.Hidden);
}
