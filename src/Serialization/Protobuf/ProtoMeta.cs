namespace Platform.Serialization.Protobuf;

/// <summary>Reads the options of confluent/meta.proto, by which tools say more of a schema than Protobuf has words for.</summary>
internal static class ProtoMeta
{
    /// <summary>Under which files import it.</summary>
    public const string Path = "confluent/meta.proto";

    public const string File = "(confluent.file_meta)";
    public const string Message = "(confluent.message_meta)";
    public const string Field = "(confluent.field_meta)";

    private const string Params = "params";

    /// <summary>One of the params, written as meta = { params: [{ key: "a", value: "b" }] } or as meta.params.</summary>
    public static string? Param(List<ProtoOption> options, string meta, string key) => options
        .SelectMany(option => option.Name == meta
            ? Members(option.Value).Where(member => member.Name == Params).Select(member => member.Value)
            : option.Name == $"{meta}.{Params}" ? [option.Value] : [])
        .SelectMany(value => value is ProtoValue.List list ? list.Items : [value])
        .Where(entry => Text(entry, "key") == key)
        .Select(entry => Text(entry, "value")).FirstOrDefault();

    public static IEnumerable<(string Name, ProtoValue Value)> Members(ProtoValue value) =>
        (value as ProtoValue.Message)?.Members ?? [];

    private static string? Text(ProtoValue entry, string name) => Members(entry)
        .Where(member => member.Name == name).Select(member => (member.Value as ProtoValue.Text)?.Value).FirstOrDefault();
}
