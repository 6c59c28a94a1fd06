namespace Platform.Api.Http.Idempotency;

/// <summary>What a request was answered.</summary>
/// <param name="Status">HTTP status.</param>
/// <param name="ContentType">Type of the body.</param>
/// <param name="Body">The body; null when it was too long to be kept.</param>
internal sealed record Answer(int Status, string? ContentType, byte[]? Body);

/// <summary>The answer to a request with a key, there already or to come.</summary>
internal sealed class CachedAnswer(string id, string requestDigest)
{
    private readonly TaskCompletionSource<Answer?> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Tells who used which key where.</summary>
    public string Id { get; } = id;

    /// <summary>Tells what was asked.</summary>
    public string RequestDigest { get; } = requestDigest;

    /// <summary>Completes with the answer, or with null when the request failed without one.</summary>
    public Task<Answer?> Answer => _answer.Task;

    public void Complete(Answer? answer) => _answer.TrySetResult(answer);
}

/// <summary>
/// Answers by key. Each is kept for <see cref="Lifetime"/>; when they take too much memory the oldest go earlier, but none
/// within <see cref="ShortestLifetime"/>, in which clients ask again. Then no more are taken.
/// </summary>
internal sealed class AnswerCache(TimeProvider time, long maxBytes)
{
    /// <summary>Memory for answers. With small ones this is enough for some 2,500 requests in each second.</summary>
    public const long DefaultMaxBytes = 128 * 1024 * 1024;

    /// <summary>What an answer takes besides its body: two digests and the objects that hold them, rounded up.</summary>
    public const int BytesOfEntry = 600;

    public static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(10);

    public static readonly TimeSpan ShortestLifetime = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, CachedAnswer> _answers = new(StringComparer.Ordinal);
    private readonly Queue<(CachedAnswer Answer, int Bytes, DateTimeOffset At)> _byAge = new();
    private long _bytes;

    /// <summary>The answer that is kept under the same id, or else <paramref name="own"/>, which the caller has to
    /// complete.</summary>
    /// <exception cref="ProblemException">429 when there is no memory for another one.</exception>
    public CachedAnswer GetOrAdd(CachedAnswer own)
    {
        lock (_lock)
        {
            DropOld();
            if (_answers.TryGetValue(own.Id, out var known))
                return known;
            if (_bytes >= maxBytes)
                throw new ProblemException(StatusCodes.Status429TooManyRequests,
                    $"The response cache for {IdempotencyMiddleware.Header} is full. Retry in a minute, or omit the header.");
            _answers.Add(own.Id, own);
            return own;
        }
    }

    /// <summary>Completes everyone who waits for the answer, and keeps it for later requests when wanted.</summary>
    public void Complete(CachedAnswer own, Answer? answer, bool isKept)
    {
        lock (_lock)
        {
            if (isKept)
            {
                var bytes = BytesOfEntry + (answer?.Body?.Length ?? 0);
                _byAge.Enqueue((own, bytes, time.GetUtcNow()));
                _bytes += bytes;
            }
            else
                _answers.Remove(own.Id);
        }
        own.Complete(answer);
    }

    private void DropOld()
    {
        var now = time.GetUtcNow();
        while (_byAge.TryPeek(out var oldest)
            && now - oldest.At >= (_bytes >= maxBytes ? ShortestLifetime : Lifetime))
        {
            _byAge.Dequeue();
            _answers.Remove(oldest.Answer.Id);
            _bytes -= oldest.Bytes;
        }
    }
}
