using System.Text.Json.Nodes;
using Platform.Hosting;

namespace Platform.Commands.Sql;

/// <summary>Prints the rows of a query as they arrive. The columns widen when a value needs it, because later rows are not known yet.</summary>
internal sealed class SqlRowPrinter
{
    private const int MinWidth = 12;
    private const int MaxWidth = 40;

    private readonly string[] _names;
    private readonly int[] _widths;
    private readonly bool _isJson;

    public SqlRowPrinter(string[] names, Output output)
    {
        _names = names;
        _widths = Array.ConvertAll(names, static _ => MinWidth);
        _isJson = output.IsJson;
        if (!_isJson)
            PrintCells(names);
    }

    public void Print(JsonArray row)
    {
        if (_isJson)
            Output.Json(new JsonObject(_names.Zip(row, static (name, value) => KeyValuePair.Create(name, value?.DeepClone()))));
        else
            PrintCells([.. row.Select(SqlAnswers.TextOf)]);
    }

    private void PrintCells(string[] cells)
    {
        var padded = Array.ConvertAll(cells, Printable.Line);
        for (var index = 0; index < padded.Length; index++)
        {
            _widths[index] = Math.Clamp(padded[index].Length, _widths[index], MaxWidth);
            padded[index] = padded[index].PadRight(_widths[index]);
        }
        Console.WriteLine(string.Join("   ", padded).TrimEnd(' '));
    }
}
