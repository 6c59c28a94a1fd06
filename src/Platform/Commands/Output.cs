using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Platform.Hosting;
using Spectre.Console;

namespace Platform.Commands;

/// <summary>Prints results: a table for people, or one JSON document for scripts.</summary>
internal sealed class Output(bool json)
{
    private const int PipeWidth = 1_000;

    private static readonly JsonSerializerOptions JsonOptions = new(JsonSerializerDefaults.Web)
    {
        Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        Converters = { new JsonStringEnumConverter() },
    };

    /// <summary>True when scripts read the output.</summary>
    public bool IsJson => json;

    /// <summary>True for a verb that prints for as long as it may: Ctrl-C is its usual end.</summary>
    public bool IsEndless { get; set; }

    /// <summary>Follows each error message in parentheses, to name the cluster.</summary>
    public string? ErrorContext { get; set; }

    /// <summary>Prints rows, with the names of their properties as titles.</summary>
    public void Rows<T>(IReadOnlyCollection<T> rows, params (string Title, Func<T, object?> Cell)[] columns)
    {
        if (json)
            Json(rows);
        else if (rows.Count == 0)
            Console.WriteLine("none");
        else
            Print(rows, columns);
    }

    /// <summary>Prints a table that belongs to an error message on standard error.</summary>
    public static void ErrorRows<T>(IEnumerable<T> rows, params (string Title, Func<T, object?> Cell)[] columns)
    {
        foreach (var line in TextTable.Lines(Cells(rows, columns), PipeWidth))
            Console.Error.WriteLine(line);
    }

    /// <summary>Prints a sentence for people, or an object for scripts.</summary>
    public void Done(string sentence, object result)
    {
        if (json)
            Json(result);
        else
            Line(sentence);
    }

    /// <summary>Prints lines for people, which may hold names of others.</summary>
    public static void Line(string text) => Console.WriteLine(Printable.Lines(Encoding.UTF8.GetBytes(text)));

    /// <summary>"1 record", "1200 records". The digits are not grouped, because scripts read them.</summary>
    public static string Count(long count, string noun) => count == 1 ? $"1 {noun}" : $"{count} {noun}s";

    /// <summary>Prints a warning on standard error.</summary>
    public static void Warning(string text) => Console.Error.WriteLine($"warning: {Printable.Line(text)}");

    /// <summary>Prints one line of JSON.</summary>
    public static void Json(object value) => Console.WriteLine(JsonSerializer.Serialize(value, JsonOptions));

    private static void Print<T>(IEnumerable<T> rows, (string Title, Func<T, object?> Cell)[] columns)
    {
        // In a pipe or a file there are no colours.
        var isTerminal = !Console.IsOutputRedirected;
        var (bold, plain) = isTerminal && AnsiConsole.Profile.Capabilities.Ansi ? ("\e[1m", "\e[0m") : ("", "");
        var lines = TextTable.Lines(Cells(rows, columns), isTerminal ? AnsiConsole.Profile.Width : PipeWidth).ToList();
        Console.WriteLine($"{bold}{lines[0]}{plain}");
        foreach (var line in lines.Skip(1))
            Console.WriteLine(line);
    }

    private static string[][] Cells<T>(IEnumerable<T> rows, (string Title, Func<T, object?> Cell)[] columns) =>
    [
        Array.ConvertAll(columns, column => column.Title),
        .. rows.Select(row => Array.ConvertAll(columns, column => Printable.Line(Cell(column.Cell(row))))),
    ];

    private static string Cell(object? value) => value switch
    {
        null => "-",
        IEnumerable<int> numbers => string.Join(',', numbers),
        IFormattable formattable => formattable.ToString(null, System.Globalization.CultureInfo.InvariantCulture),
        _ => value.ToString() ?? "-",
    };
}
