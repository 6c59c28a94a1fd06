namespace Platform.Dashboard.Records;

/// <summary>Reads one <see cref="FieldPath"/> out of a text.</summary>
internal ref struct FieldPathReader(string text, int position)
{
    private readonly int _start = position;

    /// <summary>Behind what was read.</summary>
    public int Position { get; private set; } = position;

    /// <summary>Reads the path.</summary>
    /// <exception cref="InputException">None begins here.</exception>
    public FieldPath Read()
    {
        var part = ReadPart();
        var header = part == RecordPart.Header ? ReadHeader() : null;
        var steps = new List<PathStep>();
        while (Next is '.' or '[')
        {
            if (header is not null)
                throw new InputException("a header value is a string and has no fields", Position);
            if (steps.Count == FieldPath.MaxSteps)
                throw new InputException($"the path exceeds the limit of {FieldPath.MaxSteps} segments", Position);
            steps.Add(Next == '.' ? ReadField() : ReadBracket());
        }
        return FieldPath.Create(part, header, steps, text[_start..Position]);
    }

    /// <summary>The name at the position: letters, digits, and some signs that JSON has in names.</summary>
    public static string ReadName(string text, ref int position)
    {
        var start = position;
        while (position < text.Length && IsNameLetter(text[position]))
            position++;
        return text[start..position];
    }

    private static bool IsNameLetter(char letter) => char.IsLetterOrDigit(letter) || letter is '_' or '$' or '@';

    private readonly char Next => Position < text.Length ? text[Position] : '\0';

    private RecordPart ReadPart()
    {
        var at = Position;
        return Name() switch
        {
            "key" => RecordPart.Key,
            "value" => RecordPart.Value,
            "headers" => RecordPart.Header,
            _ => throw new InputException("expected key, value or headers[\"name\"]", at),
        };
    }

    private string Name()
    {
        var position = Position;
        var name = ReadName(text, ref position);
        Position = position;
        return name;
    }

    private string ReadHeader()
    {
        if (Next == '.')
            return ReadField().Name!;
        return Next == '[' && ReadBracket().Name is { } name ? name
            : throw new InputException("expected a header name, as in headers[\"source\"]", Position);
    }

    private PathStep ReadField()
    {
        Position++;
        var name = Name();
        return name.Length > 0 ? new PathStep(name)
            : throw new InputException("expected a field name; use [\"…\"] for a name with special characters", Position);
    }

    private PathStep ReadBracket()
    {
        Position++;
        var step = Next is '"' or '\'' ? new PathStep(Quoted()) : ReadIndex();
        if (Next != ']')
            throw new InputException("expected ]", Position);
        Position++;
        return step;
    }

    private string Quoted()
    {
        var position = Position;
        var name = QuotedText.Read(text, ref position);
        Position = position;
        return name;
    }

    private PathStep ReadIndex()
    {
        if (Next == '*')
        {
            Position++;
            return new PathStep(null);
        }
        var start = Position;
        while (char.IsAsciiDigit(Next))
            Position++;
        return int.TryParse(text.AsSpan(start, Position - start), NumberStyles.None, CultureInfo.InvariantCulture, out var index)
            ? new PathStep(null, index) : throw new InputException("expected an index, * or a quoted name", start);
    }
}
