using Platform.Serialization.Schemas;

namespace Platform.Api.SchemaRegistry.Storage;

/// <summary>Applies records of the schemas topic to the store, at load and for every later record alike.</summary>
internal sealed class SchemaStoreReplay(
    SchemaStore store, AssociationStore associations, SchemaChangeFeed feed, ChangeIndex index,
    ILogger<SchemaStoreReplay> logger)
{
    /// <summary>
    /// Applies one record. A record that cannot be read is logged and passed over: one bad record of a foreign writer
    /// must not keep the registry from starting.
    /// </summary>
    public void Apply(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool hasValue, long offset, long timestampMs)
    {
        try
        {
            var read = SchemaRecords.Codec.Read<SchemaTopicKey>(key);
            var change = read.KeyType == SchemaKeyTypes.Association ? ApplyAssociation(key, value, hasValue)
                : Apply(read, value, hasValue, timestampMs);
            if (change is null)
                return;
            change = change with { Offset = offset, TimestampMs = timestampMs };
            index.Add(change);
            feed.Publish(change);
        }
        catch (Exception error)
        {
            logger.RecordPassedOver(error, timestampMs);
        }
    }

    /// <summary>Forgets everything, so that the topic can be applied from its first record on.</summary>
    public void Clear()
    {
        // First, so that nobody finds changes of schemas that are not there, and takes them for deleted.
        index.Clear();
        feed.Clear();
        store.Clear();
        associations.Clear();
    }

    private SchemaChange? Apply(SchemaTopicKey key, ReadOnlySpan<byte> value, bool hasValue, long timestampMs)
    {
        var change = new SchemaChange { Type = key.KeyType, Subject = key.Subject, Version = key.Version };
        switch (key.KeyType)
        {
            case SchemaKeyTypes.Schema when key is { Subject: { } subject, Version: { } version }:
                if (!hasValue)
                {
                    store.Remove(subject, version);
                    return change with { Deleted = true };
                }
                var schema = ToStored(subject, version, SchemaRecords.Codec.Read<SchemaValue>(value), timestampMs);
                if (IsIdOfAnother(schema))
                    return null;
                store.Put(schema);
                return change with { Id = schema.Id, Deleted = schema.Deleted };
            case SchemaKeyTypes.Config:
                store.SetConfig(key.Subject ?? SchemaStore.Global,
                    hasValue ? SchemaRecords.Codec.Read<RegistryConfig>(value) with { Subject = null } : null);
                return change with { Deleted = !hasValue };
            case SchemaKeyTypes.Mode:
                var mode = hasValue ? SchemaRecords.Codec.Read<ModeValue>(value).Mode : null;
                store.SetMode(key.Subject ?? SchemaStore.Global, RegistryModes.Parse(mode));
                return change with { Deleted = !hasValue };
            default:
                return ApplyRare(key, value, hasValue, change);
        }
    }

    private SchemaChange ApplyRare(
        SchemaTopicKey key, ReadOnlySpan<byte> value, bool hasValue, SchemaChange change)
    {
        switch (key.KeyType)
        {
            case SchemaKeyTypes.DeleteSubject when hasValue && key.Subject is { } subject:
                var upTo = SchemaRecords.Codec.Read<DeleteSubjectValue>(value).Version;
                store.DeleteUpTo(subject, upTo);
                return change with { Version = upTo, Deleted = true };
            case SchemaKeyTypes.ClearSubject when hasValue:
                Clear(key.Subject);
                return change with { Deleted = true };
            case SchemaKeyTypes.Context when key.Context is { } context:
                if (hasValue)
                    store.AddContext(context);
                else
                    store.RemoveContext(context);
                return change with { Subject = $":{context}:", Deleted = !hasValue };
            case SchemaKeyTypes.Noop when hasValue:
                store.RaiseMaxId(key.Context ?? "", SchemaRecords.Codec.Read<NoopValue>(value).MaxId);
                break;
        }
        return change;
    }

    private SchemaChange ApplyAssociation(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool hasValue)
    {
        var association = SchemaRecords.Codec.Read<AssociationKey>(key);
        associations.Apply(
            association, hasValue ? SchemaRecords.Codec.Read<Association>(value) : null);
        return new SchemaChange { Type = association.KeyType, Subject = association.Subject, Deleted = !hasValue };
    }

    // Two leaders at a time may have given one id twice. Data is written with the id alone, and what came first may be in
    // use: Confluent's registry keeps that one, too.
    private bool IsIdOfAnother(StoredSchema schema)
    {
        var first = store.FindById(SubjectNames.ContextOf(schema.Subject), schema.Id);
        if (first is null || first.Text == schema.Text)
            return false;
        logger.IdGivenTwice(schema.Subject, schema.Version, schema.Id, first.Subject, first.Version);
        return true;
    }

    // Of a subject, of a context or, without either, of all: what was deleted softly is gone, and the rest stays.
    private void Clear(string? key)
    {
        var under = key is null ? SubjectNames.GlobalContext : SubjectNames.Normalize(key);
        foreach (var schema in store.All(Visibility.DeletedOnly, subject => SubjectNames.IsUnder(subject, under)))
            store.Remove(schema.Subject, schema.Version);
    }

    // Confluent's registry leaves an empty subject out of the value, so the key says which one it is.
    private static StoredSchema ToStored(string subject, int version, SchemaValue value, long timestampMs)
    {
        var text = value.Schema ?? throw new JsonException("a schema without its text");
        var references = value.References ?? [];
        var metadata = value.Metadata?.OrNull();
        var guid = SchemaIdentity.Of(text, references, metadata, value.Rules);
        return new StoredSchema(subject, version, value.Id, guid, SchemaTypes.OrDefault(value.SchemaType),
            text, references, value.Deleted, timestampMs)
        { Metadata = metadata, Rules = value.Rules };
    }
}

internal static partial class SchemaReplayLog
{
    [LoggerMessage(LogLevel.Warning,
        "Skipped an unreadable record of the schemas topic with timestamp {TimestampMs}")]
    public static partial void RecordPassedOver(this ILogger logger, Exception error, long timestampMs);

    [LoggerMessage(LogLevel.Error, "Skipped version {Version} of the subject {Subject}: "
        + "its id {Id} belongs to another schema, version {FirstVersion} of {FirstSubject}. Register it again to give it a new id")]
    public static partial void IdGivenTwice(
        this ILogger logger, string subject, int version, int id, string firstSubject, int firstVersion);
}
