using System.Text;

namespace Platform.Commands;

/// <summary>Reads passwords, which are never arguments.</summary>
internal static class Passwords
{
    private const char EndOfInput = '\x04';
    private const char EraseLine = '\x15';

    private static readonly TimeSpan KeyPollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>Declares an option that names a password file.</summary>
    public static Option<FileInfo?> FileOption(string name) => new(name)
    {
        Description = "File whose first line is the password. Without it, the command prompts for the password or reads it from standard input.",
    };

    /// <summary>The first line of the option's file or of standard input. A terminal shows the prompt, and does not echo the password.</summary>
    /// <exception cref="CommandException">The password is empty.</exception>
    public static async Task<string> ReadAsync(ParseResult parsed, Option<FileInfo?> fileOption, string prompt, CancellationToken cancellation)
    {
        string? password;
        if (parsed.GetValue(fileOption) is { } file)
            password = File.ReadLines(file.FullName).FirstOrDefault();
        else if (Console.IsInputRedirected)
            password = await Console.In.ReadLineAsync(cancellation);
        else
            password = await PromptAsync(prompt, cancellation);
        if (string.IsNullOrEmpty(password))
            throw new CommandException($"the password is empty; provide it on standard input or in {fileOption.Name}");
        return password;
    }

    private static async Task<string> PromptAsync(string prompt, CancellationToken cancellation)
    {
        // The first query turns the terminal's echo off, which must happen before the prompt appears.
        _ = Console.KeyAvailable;
        await Console.Error.WriteAsync($"{prompt}: ");
        try
        {
            var password = new StringBuilder();
            while (true)
            {
                // ReadKey cannot be canceled, so Ctrl-C would have no effect while it blocks.
                while (!Console.KeyAvailable)
                    await Task.Delay(KeyPollInterval, cancellation);
                var key = Console.ReadKey(intercept: true);
                if (key.Key == ConsoleKey.Enter || key.KeyChar == EndOfInput)
                    return password.ToString();
                Edit(password, key);
            }
        }
        finally
        {
            await Console.Error.WriteLineAsync();
        }
    }

    private static void Edit(StringBuilder password, ConsoleKeyInfo key)
    {
        if (key.KeyChar == EraseLine)
            password.Clear();
        else if (key.Key == ConsoleKey.Backspace && password.Length > 0)
            password.Length -= char.IsLowSurrogate(password[^1]) ? 2 : 1;
        else if (key.Key != ConsoleKey.Backspace && key.KeyChar != '\0')
            password.Append(key.KeyChar);
    }
}
