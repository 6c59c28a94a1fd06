using Platform.Api.Kafka;
using Platform.Serialization.Schemas;

namespace Platform.Api.SchemaRegistry.Storage;

/// <summary>Builds the records of the schemas topic.</summary>
internal static class SchemaRecords
{
    public static readonly TopicCodec Codec = new(SchemaTopicJson.Default);

    private const string DefaultTenant = "default";

    public static StateRecord Of(StoredSchema schema) => New(
        SchemaTopicKey.OfSchema(schema.Subject, schema.Version),
        new SchemaValue(schema.Subject, schema.Version, schema.Id, SchemaIdentity.ToBase64(schema.Guid),
            schema.SchemaType == SchemaTypes.Avro ? null : schema.SchemaType,
            schema.References.Count == 0 ? null : schema.References, schema.Metadata, schema.Rules,
            schema.Text, schema.Deleted));

    public static StateRecord Tombstone(StoredSchema schema) =>
        Delete(SchemaTopicKey.OfSchema(schema.Subject, schema.Version));

    public static StateRecord DeleteSubject(string subject, int upTo) =>
        New(SchemaTopicKey.OfDeleteSubject(subject), new DeleteSubjectValue(subject, upTo));

    public static StateRecord Config(string key, RegistryConfig? config) => config is null
        ? Delete(SchemaTopicKey.OfConfig(key))
        : New(SchemaTopicKey.OfConfig(key), config with { Subject = key.Length == 0 ? null : key });

    public static StateRecord Mode(string key, RegistryMode? mode) => mode is null
        ? Delete(SchemaTopicKey.OfMode(key))
        : New(SchemaTopicKey.OfMode(key), new ModeValue(key.Length == 0 ? null : key, mode.ToString()));

    public static StateRecord Context(string name, bool exists) => exists
        ? New(SchemaTopicKey.OfContext(name), new ContextValue(DefaultTenant, name))
        : Delete(SchemaTopicKey.OfContext(name));

    /// <summary>Compaction forgets a schema that was deleted for good; this keeps its id from being given again.</summary>
    public static StateRecord KeepMaxId(string context, int maxId) =>
        New(SchemaTopicKey.OfNoop(context), new NoopValue(maxId));

    public static StateRecord Association(Association one, bool exists) => new(
        Codec.Write(AssociationKey.Of(one)), exists ? Codec.Write(one) : null);

    public static StateRecord Delete(SchemaTopicKey key) => new(Codec.Write(key), null);

    private static StateRecord New<T>(SchemaTopicKey key, T value) =>
        new(Codec.Write(key), Codec.Write(value));
}
