namespace Platform.Serialization.Protobuf;

/// <summary>Reads the options of a file that came as a descriptor, once the extensions are known that define them.</summary>
internal static class DescriptorOptions
{
    public static void Read(ProtoFile file, ProtoSchema schema)
    {
        if (file.Source is null)
            return;
        foreach (var part in ProtoOptionLists.Of(file))
        {
            var at = part.Options.FindIndex(option => option.Value is ProtoValue.Encoded);
            if (at < 0)
                continue;
            var decoder = new OptionDecoder(schema);
            var options = decoder.Read(((ProtoValue.Encoded)part.Options[at].Value).Bytes, part.Kind);
            part.Options.RemoveAt(at);
            part.Options.InsertRange(at, OptionTree.Split(options));
            file.HasUnknownParts |= decoder.SawUnknown;
        }
    }

    /// <summary>A message that is the entry of a map of another one.</summary>
    public static bool IsMapEntry(DescriptorPart message) => message.Options is [{ Value: ProtoValue.Encoded options }]
        && new DescriptorPart(new OptionDecoder(ProtoBuiltIns.Options).Read(options.Bytes, "MessageOptions")).Is("map_entry");
}
