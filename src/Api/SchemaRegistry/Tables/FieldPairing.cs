using Platform.Serialization.Languages;

namespace Platform.Api.SchemaRegistry.Tables;

/// <summary>
/// Finds for each field of a reader the field of a writer whose values it gets, as the encoding does it: Protobuf by number,
/// Avro by alias and name, JSON by name. Each field of the writer is read once.
/// </summary>
internal sealed class FieldPairing
{
    private const int None = -1;

    private readonly IReadOnlyList<LogicalField> _reader;
    private readonly IReadOnlyList<LogicalField> _writer;
    private readonly Dictionary<string, int> _byName = new(StringComparer.Ordinal);
    private readonly Dictionary<int, int> _byNumber = [];
    private readonly int[] _places;
    private readonly bool[] _isTaken;

    private FieldPairing(IReadOnlyList<LogicalField> reader, IReadOnlyList<LogicalField> writer)
    {
        (_reader, _writer) = (reader, writer);
        _places = new int[reader.Count];
        _isTaken = new bool[writer.Count];
        Array.Fill(_places, None);
        for (var i = 0; i < writer.Count; i++)
        {
            _byName.TryAdd(writer[i].Name, i);
            // A oneof has no number of its own; it is found by those of its members.
            foreach (var number in NumbersOf(writer[i]))
                _byNumber.TryAdd(number, i);
        }
    }

    /// <summary>Places among the writer's fields, in the order of the reader's; -1 for what the writer does not have.</summary>
    public static int[] PlacesOf(IReadOnlyList<LogicalField> reader, IReadOnlyList<LogicalField> writer)
    {
        var pairing = new FieldPairing(reader, writer);
        pairing.TakeNumbers();
        pairing.TakeAliases();
        pairing.TakeNames();
        return pairing._places;
    }

    private void TakeNumbers()
    {
        for (var i = 0; i < _reader.Count; i++)
        {
            foreach (var number in NumbersOf(_reader[i]))
            {
                if (_byNumber.TryGetValue(number, out var place)
                    && (_writer[place].Number is null) == (_reader[i].Number is null))
                    Take(i, place);
            }
        }
    }

    // An alias counts more than a field that keeps the old name, as for Avro's decoder.
    private void TakeAliases()
    {
        for (var i = 0; i < _reader.Count; i++)
        {
            if (_byName.ContainsKey(_reader[i].Name))
                continue;
            foreach (var alias in _reader[i].Aliases)
                Take(i, _byName.GetValueOrDefault(alias, None));
        }
    }

    private void TakeNames()
    {
        for (var i = 0; i < _reader.Count; i++)
        {
            if (_byName.TryGetValue(_reader[i].Name, out var place)
                && (_reader[i].Number is null || _writer[place].Number is null))
                Take(i, place);
        }
    }

    private void Take(int i, int place)
    {
        if (place == None || _places[i] != None || _isTaken[place])
            return;
        _places[i] = place;
        _isTaken[place] = true;
    }

    private static IEnumerable<int> NumbersOf(LogicalField field) => field.Number is { } number ? [number]
        : field.Type.Kind == LogicalKind.UNION ? field.Type.Fields.Select(member => member.Number).OfType<int>() : [];
}
