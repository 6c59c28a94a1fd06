using Platform.Client;

namespace Platform.Connectors.S3;

/// <summary>A batch whose intent is committed.</summary>
internal sealed record Upload(TopicPartition Partition, ObjectBatch Batch, UploadIntent Intent, ObjectOwner Owner)
{
    /// <summary>The running requests, or null after a failure.</summary>
    public Task? Attempt { get; set; }
}

/// <summary>The uploads of a task that run in the background. They are finished in the order of their start.</summary>
internal sealed class UploadWindow(PluginContext context) : IAsyncDisposable
{
    // Large objects are limited by bandwidth, so more of them would only take memory.
    private const long MaxBytes = 16 << 20;

    private readonly Bucket _bucket = new(context);
    private readonly int _maxCount = context.Config.Get(SinkPlan.MaxUploads);
    private readonly CancellationTokenSource _disposing = new();
    private readonly List<Upload> _uploads = [];

    // It grows with each success, so a store that fails or throttles gets one upload at a time.
    private int _allowedCount = 1;

    public long Bytes { get; private set; }

    /// <inheritdoc cref="Bucket.HasConditionalWrites"/>
    public bool HasConditionalWrites => _bucket.HasConditionalWrites;

    public bool IsEmpty => _uploads.Count == 0;

    public bool IsFull => _uploads.Count >= _allowedCount || Bytes >= MaxBytes;

    public bool HasEndedOldest => _uploads is [{ Attempt.IsCompleted: true }, ..];

    public List<Upload> Of(TopicPartition partition) => _uploads.FindAll(upload => upload.Partition == partition);

    public void Add(Upload upload)
    {
        upload.Attempt = Start(upload);
        _uploads.Add(upload);
        Bytes += upload.Batch.Size;
    }

    /// <summary>Waits for the oldest upload, and removes it. After a failure, the next call repeats it.</summary>
    public async Task<Upload> FinishOldestAsync(CancellationToken cancellation)
    {
        var upload = _uploads[0];
        var attempt = upload.Attempt ?? Start(upload);
        await Background.WhenEnded(attempt.WaitAsync(cancellation));
        cancellation.ThrowIfCancellationRequested();
        if (!attempt.IsCompletedSuccessfully)
        {
            // One outage must count as one retry, however many uploads it has hit.
            await Background.WhenEnded(Task.WhenAll(_uploads.Select(other => other.Attempt).OfType<Task>())
                .WaitAsync(cancellation));
            foreach (var failed in _uploads.Where(other => other.Attempt is { IsFaulted: true }))
                failed.Attempt = null;
            _allowedCount = 1;
        }
        await attempt;
        _uploads.RemoveAt(0);
        Bytes -= upload.Batch.Size;
        _allowedCount = Math.Min(_allowedCount + 1, _maxCount);
        return upload;
    }

    public void Remove(IReadOnlyCollection<TopicPartition> partitions)
    {
        _uploads.RemoveAll(upload => partitions.Contains(upload.Partition));
        Bytes = _uploads.Sum(upload => upload.Batch.Size);
    }

    public async ValueTask DisposeAsync()
    {
        await _disposing.CancelAsync();
        _disposing.Dispose();
        _bucket.Dispose();
    }

    private Task Start(Upload upload)
    {
        var cancellation = _disposing.Token;
        return Task.Run(() => upload.Batch.UploadAsync(_bucket, upload.Owner, cancellation), cancellation);
    }
}
