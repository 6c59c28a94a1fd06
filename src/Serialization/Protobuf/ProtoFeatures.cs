namespace Platform.Serialization.Protobuf;

/// <summary>
/// What editions decide by features, and proto2 and proto3 by their syntax: how a field travels. A feature of the field counts
/// before that of its file.
/// </summary>
internal static class ProtoFeatures
{
    /// <summary>A message between two tags, as a group, and not behind its length.</summary>
    /// <param name="file">The file that defines the field.</param>
    /// <param name="field">A field whose type is a message.</param>
    public static bool IsDelimited(ProtoFile file, ProtoField field) =>
        field.IsGroup || (field.MapKey is null && Of(file, field, "message_encoding") == "DELIMITED");

    /// <summary>The numbers of a list behind one tag.</summary>
    public static bool IsPacked(ProtoFile file, ProtoField field) =>
        field.Options.Find(option => option.Name == "packed")?.Value is ProtoValue.Word packed ? packed.Value == "true"
            : file.Edition is null ? file.IsProto3
            : Of(file, field, "repeated_field_encoding") != "EXPANDED";

    /// <summary>A field that every message must have.</summary>
    public static bool IsRequired(ProtoFile file, ProtoField field) =>
        field.IsRequired || Of(file, field, "field_presence") == "LEGACY_REQUIRED";

    /// <summary>Whether a scalar field that is not set differs from one that is set to zero.</summary>
    public static bool HasPresence(ProtoFile file, ProtoField field) =>
        file.IsProto3 ? field.Label == "optional" : Of(file, field, "field_presence") != "IMPLICIT";

    private static string? Of(ProtoFile file, ProtoField field, string feature) =>
        file.Edition is null ? null : Value(field.Options, feature) ?? Value(file.Options, feature);

    // Written as features.x = Y or as features = { x: Y }.
    private static string? Value(List<ProtoOption> options, string feature)
    {
        foreach (var option in options)
        {
            var value = option.Name == $"features.{feature}" ? option.Value : option.Name != "features" ? null
                : ProtoMeta.Members(option.Value).FirstOrDefault(member => member.Name == feature).Value;
            if (value is ProtoValue.Word word)
                return word.Value;
        }
        return null;
    }
}
