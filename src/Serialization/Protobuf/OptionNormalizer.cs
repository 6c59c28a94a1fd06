namespace Platform.Serialization.Protobuf;

/// <summary>
/// Brings options that mean the same to the same text: (a).b = 1 and (x.a) = { b: 1 }, a list and its items one by one. They are
/// written as descriptors have them and read again, so that a text and its descriptor have one normal form.
/// </summary>
internal static class OptionNormalizer
{
    /// <param name="file">The file that gets them.</param>
    /// <param name="schema">Knows what the options are.</param>
    public static void Apply(ProtoFile file, ProtoSchema schema)
    {
        var encoder = new OptionEncoder(schema);
        foreach (var part in ProtoOptionLists.Of(file).Where(part => part.Options.Count > 0))
        {
            var known = part.Options.ToLookup(option => encoder.Knows(option, part.Kind, part.Scope));
            var written = new WireWriter();
            encoder.Write(written, known[true], part.Kind, part.Scope);
            var read = OptionTree.Split(new OptionDecoder(schema).Read(written.ToArray(), part.Kind));
            List<ProtoOption> normal = [.. known[false].Concat(read).OrderBy(option => option.Name, StringComparer.Ordinal)];
            part.Options.Clear();
            part.Options.AddRange(normal);
        }
    }
}
