namespace Platform.Cluster.Metadata;

/// <summary>Wraps metadata records in a NoOpRecord. Apache Kafka and older releases fail on an unknown record type, but skip an unknown tagged field.</summary>
public static class HiddenRecords
{
    /// <summary>Returns a record that only this release and later ones replay.</summary>
    public static IMetadataRecord Wrap(IMetadataRecord record) => new NoOpRecord { HiddenRecord = MetadataRecordSerde.Write(record) };

    /// <summary>Returns the wrapped record, or the given one if it wraps nothing.</summary>
    public static IMetadataRecord Unwrap(IMetadataRecord record) =>
        record is NoOpRecord { HiddenRecord.Length: > 0 } wrapper ? MetadataRecordSerde.Read(wrapper.HiddenRecord) : record;
}
