namespace Platform.Commands.Sql;

/// <summary>A line on a terminal's standard error that is erased before other output. A pipe gets nothing.</summary>
internal sealed class StatusLine : IDisposable
{
    private int _length;

    public void Show(string text)
    {
        if (Console.IsErrorRedirected)
            return;
        // A line that wraps could not be erased.
        _length = Console.WindowWidth > 0 ? Math.Min(text.Length, Console.WindowWidth - 1) : text.Length;
        Console.Error.Write(text[.._length]);
    }

    public void Clear()
    {
        if (_length > 0)
            Console.Error.Write($"\r{new string(' ', _length)}\r");
        _length = 0;
    }

    public void Dispose() => Clear();
}
