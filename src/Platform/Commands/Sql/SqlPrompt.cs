using Platform.Sql.Functions;
using Platform.Sql.Syntax;
using PrettyPrompt;
using PrettyPrompt.Completion;
using PrettyPrompt.Consoles;
using PrettyPrompt.Documents;

namespace Platform.Commands.Sql;

/// <summary>The interactive prompt, with history and completion. Ctrl-C ends the running query, and not the process.</summary>
internal sealed class SqlPrompt(SqlShell shell) : PromptCallbacks
{
    private static readonly string[] CommonWords =
        ["STREAM", "STREAMS", "TABLE", "TABLES", "QUERIES", "TOPICS", "CHANGES", "TUMBLING", "KAFKA_TOPIC", "VALUE_FORMAT"];

    private IReadOnlyList<CompletionItem> _completions = [];

    public async Task RunAsync(string url)
    {
        await RefreshAsync();
        Console.WriteLine($"Connected to {url}. End a statement with a semicolon. Ctrl-Space completes a name, Ctrl-C ends a query, and exit leaves.");
        await using var prompt = new Prompt(HistoryFile(), this, configuration: new PromptConfiguration(prompt: "sql> "));
        while (await prompt.ReadLineAsync() is var line && !IsExit(line.Text))
        {
            try
            {
                if (line.IsSuccess && !string.IsNullOrWhiteSpace(line.Text))
                    await shell.RunAsync(line.Text, line.CancellationToken);
                await RefreshAsync();
            }
            catch (IOException error)
            {
                Output.Line($"error: {error.Message}");
            }
            catch (OperationCanceledException)
            {
                Console.WriteLine("Query terminated");
            }
        }
    }

    protected override Task<IReadOnlyList<CompletionItem>> GetCompletionItemsAsync(
        string text, int caret, TextSpan spanToBeReplaced, CancellationToken cancellationToken) =>
        Task.FromResult(_completions);

    // A list that opens by itself would replace a new name with a known one when the user types on.
    protected override Task<bool> ShouldOpenCompletionWindowAsync(string text, int caret, KeyPress keyPress, CancellationToken cancellationToken) =>
        Task.FromResult(false);

    protected override Task<KeyPress> TransformKeyPressAsync(string text, int caret, KeyPress keyPress, CancellationToken cancellationToken)
    {
        var isIncomplete = text.Trim() is { Length: > 0 } statement && !statement.EndsWith(';') && !IsExit(statement);
        return Task.FromResult(keyPress.ConsoleKeyInfo.Key == ConsoleKey.Enter && isIncomplete
            ? new KeyPress(new ConsoleKeyInfo('\n', ConsoleKey.Enter, shift: true, alt: false, control: false))
            : keyPress);
    }

    private static bool IsExit(string text) => text.Trim().TrimEnd(';').ToUpperInvariant() is "EXIT" or "QUIT";

    // Statements about connectors contain passwords, so only the user may read the directory.
    private static string HistoryFile()
    {
        var path =
            Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.Create), "platform-sql");
        var directory = OperatingSystem.IsWindows()
            ? Directory.CreateDirectory(path)
            : Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        return Path.Combine(directory.FullName, "history");
    }

    private async Task RefreshAsync() => _completions =
    [
        .. (await shell.ListNamesAsync(CancellationToken.None)).Concat(ReservedWords.All).Concat(CommonWords)
            .Concat(FunctionCatalog.All.Select(static function => function.Name)).Distinct().Select(static word => new CompletionItem(word)),
    ];
}
