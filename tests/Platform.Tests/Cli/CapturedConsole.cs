using System.Text;

namespace Platform.Tests.Cli;

/// <summary>Gives each command in this process its own output, so that commands can overlap.</summary>
internal static class CapturedConsole
{
    private static readonly Router Output = new(Console.Out) { NewLine = "\n" };
    private static readonly Router Errors = new(Console.Error) { NewLine = "\n" };

    static CapturedConsole()
    {
        Console.SetOut(Output);
        Console.SetError(Errors);
    }

    public static async Task<CommandResult> RunAsync(Func<Task<int>> command)
    {
        var output = Output.Capture();
        var errors = Errors.Capture();
        var exitCode = await command();
        return new CommandResult(exitCode, output.ToString(), errors.ToString());
    }

    private sealed class Router(TextWriter original) : TextWriter
    {
        private readonly AsyncLocal<TextWriter?> _captured = new();

        public override Encoding Encoding => Current.Encoding;

        private TextWriter Current => _captured.Value ?? original;

        /// <summary>Collects all that the calling method and its tasks write from now on.</summary>
        public StringWriter Capture()
        {
            var writer = new StringWriter();
            _captured.Value = writer;
            return writer;
        }

        public override void Write(char value) => Current.Write(value);

        public override void Write(string? value) => Current.Write(value);
    }
}
