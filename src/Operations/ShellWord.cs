namespace Platform.Operations;

/// <summary>Arguments of commands that a user copies into a POSIX shell.</summary>
internal static class ShellWord
{
    /// <summary>Quotes a word unless the shell takes it literally.</summary>
    public static string Quote(string word) =>
        word.Length > 0 && word.All(IsPlain) ? word : $"'{word.Replace("'", "'\\''", StringComparison.Ordinal)}'";

    private static bool IsPlain(char letter) =>
        char.IsAsciiLetterOrDigit(letter) || "._-:/=,@".Contains(letter, StringComparison.Ordinal);
}
