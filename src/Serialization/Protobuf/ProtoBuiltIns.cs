using System.Collections.Concurrent;

namespace Platform.Serialization.Protobuf;

/// <summary>Files that a schema may import without a reference, as with protoc and Confluent's registry.</summary>
internal static class ProtoBuiltIns
{
    private static readonly ConcurrentDictionary<string, ProtoFile> Parsed = new(StringComparer.Ordinal);

    private static readonly Lazy<ProtoSchema> KnownOptions = new(ReadOptions);

    /// <summary>What options are made of, and the custom ones that clients know without an import.</summary>
    public static ProtoSchema Options => KnownOptions.Value;

    /// <summary>The file at an import path, or null.</summary>
    public static ProtoFile? Find(string path) => ProtoBuiltInTexts.All.TryGetValue(path, out var text)
        ? Parsed.GetOrAdd(path, _ => ProtoParser.Parse(text)) : null;

    private static ProtoSchema ReadOptions()
    {
        var all = new ProtoFile();
        all.Imports.AddRange(new[] { "cpp", "java", "go" }.Select(
            language => new ProtoImport($"google/protobuf/{language}_features.proto", "")));
        all.Imports.Add(new ProtoImport(ProtoMeta.Path, ""));
        return ProtoResolver.Resolve(all, new Dictionary<string, ProtoFile>(), validate: false);
    }
}
