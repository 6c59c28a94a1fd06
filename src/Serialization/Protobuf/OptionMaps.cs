namespace Platform.Serialization.Protobuf;

/// <summary>Entries of maps, which are messages that nobody wrote.</summary>
internal static class OptionMaps
{
    /// <summary>The message of one entry, named so that the type of its value is found from where the map is.</summary>
    public static ProtoType EntryOf(OptionField map)
    {
        var entry = new ProtoMessage("Entry");
        entry.Fields.Add(new ProtoField { Name = "key", Number = 1, Type = map.Field.MapKey! });
        entry.Fields.Add(new ProtoField { Name = "value", Number = 2, Type = map.Field.Type });
        return new ProtoType(ProtoNames.Join(map.Scope, entry.Name), "", entry, null, map.File);
    }
}
