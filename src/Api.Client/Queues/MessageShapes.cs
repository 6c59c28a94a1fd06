namespace Platform.Api.Queues;

/// <summary>A request for messages.</summary>
/// <param name="MaxRecords">The largest number of messages to return.</param>
/// <param name="WaitMs">How long to wait for the first message.</param>
/// <param name="VisibilityTimeoutMs">Overrides the queue's visibility timeout for these messages.</param>
public sealed record ReceiveRequest(int? MaxRecords = null, int? WaitMs = null, int? VisibilityTimeoutMs = null);

/// <summary>Messages that were handled.</summary>
public sealed record AcknowledgeRequest(IReadOnlyList<string> Receipts);

/// <summary>Messages whose attempt failed. delay_ms replaces the queue's backoff, and error names the cause.</summary>
public sealed record RetryRequest(IReadOnlyList<string> Receipts, int? DelayMs = null, string? Error = null);

/// <summary>Messages that need more time. The visibility timeout, by default the queue's, starts again.</summary>
public sealed record ExtendRequest(IReadOnlyList<string> Receipts, int? VisibilityTimeoutMs = null);

/// <summary>Messages that become dead letters without another attempt. error names the cause.</summary>
public sealed record RejectRequest(IReadOnlyList<string> Receipts, string? Error = null);

/// <summary>One result for each receipt, in the order of the request.</summary>
public sealed record ReceiptResults(IReadOnlyList<ReceiptResult> Data);

/// <summary>The result for one receipt. error_code is 200 for success. Otherwise, message says why it failed.</summary>
public sealed record ReceiptResult(string Receipt, int ErrorCode, string? Message = null);
