using System.Buffers;
using System.Text;
using System.Text.Json;
using Platform.Client.Producing;
using Platform.Commands.Consuming;
using Platform.Serialization.Values;

namespace Platform.Commands.Producing.Csv;

/// <summary>Converts CSV rows to records. Without a schema, the value is a JSON object of strings.</summary>
internal sealed class CsvRecords
{
    private static readonly HashSet<string> TotalLabels = new(["total", "totals", "subtotal", "grand total", "sum"], StringComparer.OrdinalIgnoreCase);

    private readonly SourceContext _context;
    private readonly CsvOptions _options;
    private readonly CsvColumns _columns;
    private readonly CsvCells _cells;
    private readonly char _delimiter;
    private bool _hasWarnedOfComma;
    private bool _hasWarnedOfTotal;

    /// <exception cref="CommandException">The header row does not fit the options or the schema.</exception>
    public CsvRecords(SourceContext context, CsvOptions options, CsvLayout layout, CsvRow header)
    {
        _context = context;
        _options = options;
        _delimiter = layout.Delimiter;
        var type = context.Value?.Type.WithoutNull;
        if (type is { Kind: not (DataKind.Struct or DataKind.Map or DataKind.Any) })
            throw new CommandException($"CSV rows need a schema with fields, but the type of the value schema is {type}");
        _columns = new CsvColumns(header, options, type);
        if (_columns.MissingFields.Count > 0)
            context.Warn($"no column fills the optional fields {string.Join(", ", _columns.MissingFields.Take(30).Select(field => field.Name))}");
        var numbers = new CsvNumbers(options.DecimalSeparator, layout.Delimiter);
        var numeric = _columns.Values.FindAll(column => CsvCells.IsNumber(column.Field?.Type ?? type?.Items ?? DataType.Any));
        foreach (var row in layout.Rows)
        {
            foreach (var column in numeric.Where(column => column.Index < row.Cells.Length))
                numbers.Observe(row.Cells[column.Index].Trim());
        }
        _cells = new CsvCells(numbers);
    }

    /// <exception cref="CommandException">The row is invalid.</exception>
    /// <exception cref="DataMismatchException">The row as a whole does not fit the schema.</exception>
    public ProducerRecord Convert(CsvRow row)
    {
        _columns.CheckShape(row);
        if (!_hasWarnedOfTotal && TotalLabels.Contains(row.Cells[0].Trim()))
        {
            _hasWarnedOfTotal = true;
            _context.Warn($"line {row.Line} looks like a row of totals, and is read like any other row");
        }
        var key = _columns.KeyIndex is { } index ? ReadKey(row, index) : null;
        return new ProducerRecord(_context.Topic, _context.Value is { } encoder ? Encode(row, encoder) : ToJson(row), key);
    }

    private byte[] ReadKey(CsvRow row, int index)
    {
        var cell = row.Cells[index];
        if (string.IsNullOrWhiteSpace(cell))
            throw Error(row, index, "the key is empty");
        if (_context.Key is not { } encoder)
            return Encoding.UTF8.GetBytes(cell);
        try
        {
            // A Protobuf key is always a message, and often one with a single field.
            if (encoder.Type is { Kind: DataKind.Struct, Fields: [var only] } && !cell.StartsWith('{'))
                return encoder.Encode(Value.FromMap(KeyValuePair.Create((Value)only.Name, _cells.Read(only, cell))));
            return encoder.Encode(_cells.Read(encoder.Type, cell));
        }
        catch (DataMismatchException error)
        {
            throw Error(row, index, error.Message);
        }
    }

    private byte[] Encode(CsvRow row, SchemaEncoder encoder)
    {
        var entries = new List<KeyValuePair<Value, Value>>(_columns.Values.Count);
        foreach (var (index, name, field) in _columns.Values)
        {
            try
            {
                var value = field is null ? _cells.Read(encoder.Type.WithoutNull.Items, row.Cells[index]) : _cells.Read(field, row.Cells[index]);
                if (value.Kind != ValueKind.Absent)
                    entries.Add(new(name, value));
            }
            catch (DataMismatchException error)
            {
                throw Error(row, index, error.Message);
            }
        }
        foreach (var field in _columns.MissingFields.Where(field => !field.IsOptional))
            entries.Add(new(field.Name, Value.Null));
        return encoder.Encode(Value.FromMap([.. entries]));
    }

    private byte[] ToJson(CsvRow row)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer, RecordJson.WriterOptions))
        {
            writer.WriteStartObject();
            foreach (var (index, name, _) in _columns.Values)
                writer.WriteString(name, Text(row, index));
            writer.WriteEndObject();
        }
        return buffer.WrittenSpan.ToArray();
    }

    // Without a schema, "1,2" may be a list or a name, so it changes only on request.
    private string Text(CsvRow row, int index)
    {
        var cell = row.Cells[index];
        if (_options.DecimalSeparator == '.' || !CsvNumbers.HasDecimalComma(cell))
            return cell;
        if (_options.DecimalSeparator == ',')
            return cell.Replace(',', '.');
        if (!_hasWarnedOfComma && _delimiter != ',')
        {
            _hasWarnedOfComma = true;
            _context.Warn($"{Place(row, index)}: \"{DataMismatchException.Excerpt(cell)}\" seems to have a decimal comma, and is sent as this text. "
                + "Specify --decimal-separator , to send a decimal point, or --value-subject to send numbers");
        }
        return cell;
    }

    private string Place(CsvRow row, int index) => $"line {row.Line}, column '{DataMismatchException.Excerpt(_columns.NameAt(index))}'";

    private CommandException Error(CsvRow row, int index, string reason) => new($"{Place(row, index)}: {reason}");
}
