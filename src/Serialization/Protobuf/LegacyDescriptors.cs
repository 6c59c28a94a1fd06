using System.Collections.Frozen;

namespace Platform.Serialization.Protobuf;

/// <summary>
/// What older releases stored of a descriptor: they lost custom options and some others. Producers that only look for
/// their schema must find it still.
/// </summary>
internal static class LegacyDescriptors
{
    private static readonly FrozenDictionary<string, string[]> Kept = new Dictionary<string, string[]>
    {
        ["FileOptions"] =
        [
            "java_package", "java_outer_classname", "optimize_for", "java_multiple_files", "go_package",
            "cc_generic_services", "java_generic_services", "py_generic_services", "java_generate_equals_and_hash",
            "deprecated", "java_string_check_utf8", "cc_enable_arenas", "objc_class_prefix", "csharp_namespace",
            "swift_prefix", "php_class_prefix", "php_namespace", "php_metadata_namespace", "ruby_package",
        ],
        ["MessageOptions"] = ["message_set_wire_format", "no_standard_descriptor_accessor", "deprecated"],
        ["FieldOptions"] = ["ctype", "packed", "deprecated", "lazy", "jstype", "weak", "debug_redact", "default", "json_name"],
        ["EnumOptions"] = ["allow_alias", "deprecated"],
        ["EnumValueOptions"] = ["deprecated"],
    }.ToFrozenDictionary(StringComparer.Ordinal);

    public static ProtoSchema Read(byte[] descriptor, IReadOnlyDictionary<string, ProtoFile> references)
    {
        var schema = ProtoResolver.Resolve(DescriptorReader.Read(descriptor), references, validate: false);
        schema.File.HasUnknownParts = false;
        foreach (var part in ProtoOptionLists.Of(schema.File))
            part.Options.RemoveAll(option => !Kept.GetValueOrDefault(part.Kind, []).Contains(option.Name));
        return schema;
    }
}
