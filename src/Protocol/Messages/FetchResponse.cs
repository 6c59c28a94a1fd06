namespace Platform.Protocol.Messages;

public sealed partial class FetchResponse
{
    public sealed partial class PartitionData
    {
        /// <summary>True if the reader must truncate. Reading <see cref="DivergingEpoch"/> would allocate it.</summary>
        internal bool HasDivergingEpoch => _divergingEpoch is { Epoch: >= 0 };
    }
}
