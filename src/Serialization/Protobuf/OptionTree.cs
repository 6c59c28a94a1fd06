namespace Platform.Serialization.Protobuf;

/// <summary>
/// Options as the one message that they are: (a).b = 1 and (a).c = 2 become { [a]: { b: 1, c: 2 } }, and back.
/// </summary>
internal static class OptionTree
{
    public static ProtoValue.Message Of(IEnumerable<ProtoOption> options)
    {
        var root = new List<(string Name, ProtoValue Value)>();
        foreach (var option in options)
            Add(root, Parts(option.Name), option.Value);
        return new ProtoValue.Message(root);
    }

    private static void Add(List<(string Name, ProtoValue Value)> members, List<string> path, ProtoValue value)
    {
        if (path.Count == 1)
        {
            members.Add((path[0], value));
            return;
        }
        var at = members.FindIndex(member => member.Name == path[0] && member.Value is ProtoValue.Message);
        List<(string Name, ProtoValue Value)> inner = at < 0 ? [] : [.. ProtoMeta.Members(members[at].Value)];
        Add(inner, path[1..], value);
        var merged = (path[0], (ProtoValue)new ProtoValue.Message(inner));
        if (at < 0)
            members.Add(merged);
        else
            members[at] = merged;
    }

    // features.(pb.cpp).string_type is features, [pb.cpp], string_type.
    private static List<string> Parts(string name)
    {
        var parts = new List<string>();
        for (var at = 0; at < name.Length; at++)
        {
            var isExtension = name[at] == '(';
            var end = name.IndexOf(isExtension ? ')' : '.', at);
            end = end < 0 ? name.Length : end;
            parts.Add(isExtension ? $"[{name[(at + 1)..end]}]" : name[at..end]);
            at = isExtension ? end + 1 : end;
        }
        return parts;
    }

    /// <summary>A list stands for an option for each item; features are written each on its own, as people write them.</summary>
    public static IEnumerable<ProtoOption> Split(ProtoValue.Message message) => message.Members.SelectMany(
        member => Split(member.Name.StartsWith('[') ? $"({member.Name[1..^1]})" : member.Name, member.Value));

    private static IEnumerable<ProtoOption> Split(string name, ProtoValue value) => value switch
    {
        ProtoValue.List list => list.Items.Select(item => new ProtoOption(name, item)),
        ProtoValue.Message { Members.Count: > 0 } inner when name == "features" =>
            Split(inner).Select(option => new ProtoOption($"{name}.{option.Name}", option.Value)),
        _ => [new ProtoOption(name, value)],
    };
}
