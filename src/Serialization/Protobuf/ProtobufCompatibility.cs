namespace Platform.Serialization.Protobuf;

/// <summary>
/// Lists how a .proto file differs from an earlier one. Messages and enums match by name, fields by number: that is
/// what the encoding knows.
/// </summary>
internal sealed partial class ProtobufCompatibility
{
    private readonly ProtoSchema _original;
    private readonly ProtoSchema _update;
    private readonly List<ProtoDifference> _found = [];

    // What was found of a pair of messages; a pair that is still being compared counts as compatible.
    private readonly Dictionary<(ProtoMessage, ProtoMessage), bool> _compared;

    private readonly CancellationToken _cancellation;

    private ProtobufCompatibility(ProtoSchema original, ProtoSchema update,
        Dictionary<(ProtoMessage, ProtoMessage), bool> compared, CancellationToken cancellation)
    {
        _original = original;
        _update = update;
        _compared = compared;
        _cancellation = cancellation;
    }

    public static IReadOnlyList<ProtoDifference> Compare(
        ProtoSchema original, ProtoSchema update, CancellationToken cancellation = default)
    {
        var comparison = new ProtobufCompatibility(original, update, [], cancellation);
        if (original.File.Package != update.File.Package)
            comparison.Add(ProtoDifferenceType.PACKAGE_CHANGED, "#/");
        comparison.CompareTypes("", new ProtoMembers(original.File), new ProtoMembers(update.File));
        return comparison._found;
    }

    private void CompareTypes(string scope, ProtoMembers original, ProtoMembers update)
    {
        foreach (var (name, (message, at)) in original.Messages)
        {
            var path = ProtoNames.Join(scope, name);
            if (update.Messages.TryGetValue(name, out var other))
                CompareMessages(path, message, other.Message);
            else if (!original.Groups.Contains(name))
                Add(ProtoDifferenceType.MESSAGE_REMOVED, $"#/{path}");
            if (other.Message is not null && other.At != at)
                Add(ProtoDifferenceType.MESSAGE_MOVED, $"#/{path}");
        }
        foreach (var added in update.Messages.Keys.Where(
            name => !original.Messages.ContainsKey(name) && !update.Groups.Contains(name)))
            Add(ProtoDifferenceType.MESSAGE_ADDED, $"#/{ProtoNames.Join(scope, added)}");
        CompareEnums(scope, original.Enums, update.Enums);
    }

    private void CompareEnums(string scope, Dictionary<string, ProtoEnum> original, Dictionary<string, ProtoEnum> update)
    {
        foreach (var (name, symbols) in original)
        {
            var path = $"#/{ProtoNames.Join(scope, name)}";
            if (update.TryGetValue(name, out var other))
                CompareConstants(path, symbols, other);
            else
                Add(ProtoDifferenceType.ENUM_REMOVED, path);
        }
        foreach (var added in update.Keys.Where(name => !original.ContainsKey(name)))
            Add(ProtoDifferenceType.ENUM_ADDED, $"#/{ProtoNames.Join(scope, added)}");
    }

    private void CompareConstants(string path, ProtoEnum original, ProtoEnum update)
    {
        var (before, after) = (Names(original), Names(update));
        foreach (var number in before.Keys.Union(after.Keys).Order())
        {
            var here = $"{path}/{Text(number)}";
            if (!before.TryGetValue(number, out var old))
                Add(ProtoDifferenceType.ENUM_CONST_ADDED, here);
            else if (!after.TryGetValue(number, out var now))
                Add(ProtoDifferenceType.ENUM_CONST_REMOVED, here);
            else if (old != now)
                Add(ProtoDifferenceType.ENUM_CONST_CHANGED, here);
        }
    }

    // Of several names for a number the last one counts, as in Confluent's registry.
    private static Dictionary<int, string> Names(ProtoEnum symbols)
    {
        var names = new Dictionary<int, string>();
        foreach (var constant in symbols.Constants)
            names[constant.Number] = constant.Name;
        return names;
    }

    /// <summary>True when what the old message wrote can be read as the new one.</summary>
    private bool CompareMessages(string name, ProtoMessage original, ProtoMessage update)
    {
        if (_compared.TryGetValue((original, update), out var known))
            return known;
        _cancellation.ThrowIfCancellationRequested();
        _compared.Add((original, update), true);
        var before = _found.Count;
        var (old, now) = (new ProtoPlaces(original), new ProtoPlaces(update));
        CompareOneofs(name, old, now);
        foreach (var number in old.Fields.Keys.Union(now.Fields.Keys).Order())
            CompareNumber(name, number, old, now);
        CompareTypes(name, new ProtoMembers(original), new ProtoMembers(update));
        return _compared[(original, update)] = _found.Skip(before).All(one => one.IsCompatible);
    }

    private void CompareOneofs(string name, ProtoPlaces original, ProtoPlaces update)
    {
        foreach (var oneof in update.Oneofs.Values)
            CompareOrigins($"#/{name}/{oneof.Name}", original, oneof);
        foreach (var oneof in original.Oneofs.Keys.Union(update.Oneofs.Keys).Order(StringComparer.Ordinal))
        {
            if (!original.Oneofs.ContainsKey(oneof))
                Add(ProtoDifferenceType.ONEOF_ADDED, $"#/{name}/{oneof}");
            else if (!update.Oneofs.ContainsKey(oneof))
                Add(ProtoDifferenceType.ONEOF_REMOVED, $"#/{name}/{oneof}");
        }
    }

    // A oneof keeps the last of its members: two that could both be set before lose one of them. Members of one old oneof
    // never were both set.
    private void CompareOrigins(string path, ProtoPlaces original, ProtoOneof update)
    {
        var old = update.Fields.Where(field => original.Fields.ContainsKey(field.Number))
            .Select(field => original.OneofOf(field.Number)).ToList();
        var fromTop = old.Count(oneof => oneof is null);
        if (fromTop + old.Where(oneof => oneof is not null).Distinct(StringComparer.Ordinal).Count() > 1)
            Add(fromTop > 1 ? ProtoDifferenceType.MULTIPLE_FIELDS_MOVED_TO_ONEOF
                : ProtoDifferenceType.FIELD_MOVED_TO_EXISTING_ONEOF, path);
    }

    // Whichever oneof a field is or was in: its number says what readers take it for.
    private void CompareNumber(string name, int number, ProtoPlaces original, ProtoPlaces update)
    {
        var (before, after) = (original.Fields.GetValueOrDefault(number), update.Fields.GetValueOrDefault(number));
        if (after is null)
        {
            CompareRemoved(name, before!, original, update);
            return;
        }
        var (was, becomes) = (original.OneofOf(number), update.OneofOf(number));
        var path = becomes is null ? $"#/{name}/{Text(number)}" : $"#/{name}/{becomes}/{Text(number)}";
        if (before is null)
        {
            Add(becomes is not null ? ProtoDifferenceType.ONEOF_FIELD_ADDED : ProtoFeatures.IsRequired(_update.File, after)
                ? ProtoDifferenceType.REQUIRED_FIELD_ADDED : ProtoDifferenceType.FIELD_ADDED, path);
            return;
        }
        if (was is not null && becomes is null)
            Add(ProtoDifferenceType.ONEOF_FIELD_MOVED_TO_TOP_LEVEL, path);
        CompareFields(path, name, before, after);
    }

    // A oneof may go as a whole. When only some members go, a reader takes one that it does not know for none at all.
    private void CompareRemoved(string name, ProtoField field, ProtoPlaces original, ProtoPlaces update)
    {
        if (original.OneofOf(field.Number) is not { } oneof)
            Add(ProtoFeatures.IsRequired(_original.File, field) ? ProtoDifferenceType.REQUIRED_FIELD_REMOVED
                : ProtoDifferenceType.FIELD_REMOVED, $"#/{name}/{Text(field.Number)}");
        else if (update.Oneofs.ContainsKey(oneof) || original.Oneofs[oneof].Fields.Exists(
            member => update.Fields.ContainsKey(member.Number)))
            Add(ProtoDifferenceType.ONEOF_FIELD_REMOVED, $"#/{name}/{oneof}/{Text(field.Number)}");
    }

    private void Add(ProtoDifferenceType type, string path) => _found.Add(new ProtoDifference(type, path));

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
}
