using Platform.Sql.Catalog;
using Platform.Streams;

namespace Platform.Sql.Engine;

internal static class InvalidRecords
{
    /// <summary>Stops a query that may not skip invalid records.</summary>
    public static void ThrowIfFatal(SkippedRecord record, SqlSettings settings)
    {
        if (!settings.IsEnabled(SqlSettings.FailOnInvalidRecord))
            return;
        throw new StreamsException($"The record at offset {record.Offset} of {record.TopicPartition} is invalid, "
            + $"and {SqlSettings.FailOnInvalidRecord.Name} is true: {record.Reason}");
    }
}
