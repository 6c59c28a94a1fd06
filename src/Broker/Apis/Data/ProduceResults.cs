using Platform.Storage;

namespace Platform.Broker.Apis.Data;

/// <summary>The part of a produce response for one partition.</summary>
internal static class ProduceResults
{
    public static void Fill(ProduceResponse.PartitionProduceResponse result, in LogAppendInfo appended)
    {
        if (appended.Error == ErrorCode.None)
        {
            result.BaseOffset = appended.FirstOffset;
            result.LogAppendTimeMs = appended.LogAppendTime;
            result.LogStartOffset = appended.LogStartOffset;
            return;
        }
        SetError(result, appended.Error, appended.ErrorMessage);
        foreach (var (batchIndex, message) in appended.RecordErrors)
            result.RecordErrors.Add(new() { BatchIndex = batchIndex, BatchIndexErrorMessage = message });
    }

    public static ProduceResponse.PartitionProduceResponse WithoutOffsets(int index) =>
        new() { Index = index, BaseOffset = -1, LogAppendTimeMs = -1, LogStartOffset = -1 };

    public static ProduceResponse.PartitionProduceResponse Failed(int index, ErrorCode error, string? message)
    {
        var result = WithoutOffsets(index);
        SetError(result, error, message);
        return result;
    }

    public static void SetError(ProduceResponse.PartitionProduceResponse result, ErrorCode error, string? message = null)
    {
        result.ErrorCode = error;
        result.ErrorMessage = string.IsNullOrEmpty(message) ? error.Describe() : message;
    }
}
