using Platform.Storage;

namespace Platform.Broker.Apis.Data;

/// <summary>The part of a produce response for one partition.</summary>
internal static class ProduceResults
{
    public static ProduceResponse.PartitionProduceResponse Answer(int index, LogAppendInfo appended)
    {
        if (appended.Error == ErrorCode.None)
            return new ProduceResponse.PartitionProduceResponse
            {
                Index = index,
                BaseOffset = appended.FirstOffset,
                LogAppendTimeMs = appended.LogAppendTime,
                LogStartOffset = appended.LogStartOffset,
            };
        var failed = Failed(index, appended.Error, appended.ErrorMessage);
        foreach (var (batchIndex, message) in appended.RecordErrors)
            failed.RecordErrors.Add(new ProduceResponse.BatchIndexAndErrorMessage { BatchIndex = batchIndex, BatchIndexErrorMessage = message });
        return failed;
    }

    public static ProduceResponse.PartitionProduceResponse Failed(int index, ErrorCode error, string? message) => new()
    {
        Index = index,
        ErrorCode = error,
        ErrorMessage = string.IsNullOrEmpty(message) ? error.Describe() : message,
        BaseOffset = -1,
        LogAppendTimeMs = -1,
        LogStartOffset = -1,
    };
}
