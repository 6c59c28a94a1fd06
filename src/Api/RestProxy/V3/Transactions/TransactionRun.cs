using System.Text.Json.Serialization.Metadata;
using Platform.Api.Http;
using Platform.Api.RestProxy.Idempotency;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Client.Network;
using Platform.Client.Producing;

namespace Platform.Api.RestProxy.V3.Transactions;

/// <summary>Commits the records and offsets of one request.</summary>
internal sealed class TransactionRun(
    string clusterId, List<ProducerRecord> records, Dictionary<string, Dictionary<TopicPartition, OffsetAndMetadata>> offsets)
{
    private const int MaxAttempts = 10;

    /// <summary>A retry waits this long for a request that is still writing. Taking over is safe, but aborts that request's
    /// records, and readers of uncommitted records then see them twice.</summary>
    private static readonly TimeSpan TakeoverDelay = TimeSpan.FromSeconds(10);

    public async Task<TransactionResponse> CommitAsync(TransactionalProducers producers, CancellationToken cancellation)
    {
        using var lease = await producers.LeaseAsync(cancellation);
        var response = await AbortOnFailureAsync(lease.Producer, async () =>
        {
            var written = await WriteAsync(lease.Producer, cancellation);
            // From here on the client may disconnect, because the outcome must not depend on it.
            await lease.Producer.CommitTransactionAsync(CancellationToken.None);
            return written;
        });
        lease.IsReusable = true;
        return response;
    }

    /// <summary>Commits once for the key. The claim names the open transaction, so a retry can ask for its outcome.</summary>
    public async Task<TransactionResponse> CommitOnceAsync(
        TransactionalProducers producers, KeyedRequest request, KafkaCluster cluster, JsonTypeInfo<TransactionResponse> json)
    {
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            var earlier = await request.JoinClaimAsync<TransactionPlan>();
            if (earlier == TransactionPlan.Begun && await request.WaitForChangeAsync(TakeoverDelay, CancellationToken.None))
                continue;
            if (earlier?.Transaction is { } transaction)
            {
                if (await transaction.TryCommitAsync(cluster))
                    return JsonSerializer.Deserialize(earlier.Response, json)!;
                // A producer begins its next transaction only after the response is stored.
                await request.CatchUpAsync();
            }
            if (await request.TryClaimAsync(TransactionPlan.Begun) && await TryCommitAsync(producers, request, json) is { } response)
                return JsonSerializer.Deserialize(response, json)!;
        }
        throw new ProblemException(50301, $"Other requests with this {IdempotencyMiddleware.Header} are running. Retry shortly.");
    }

    // Returns null if another request has taken over.
    private async Task<byte[]?> TryCommitAsync(
        TransactionalProducers producers, KeyedRequest request, JsonTypeInfo<TransactionResponse> json)
    {
        using var lease = await ReleaseOnFailureAsync(request, producers.LeaseAsync(CancellationToken.None));
        var producer = lease.Producer;
        var plan = await AbortOnFailureAsync(producer, async () =>
        {
            var written = await ReleaseOnFailureAsync(request, WriteAsync(producer, CancellationToken.None));
            var own = lease.Plan(JsonSerializer.SerializeToUtf8Bytes(written, json));
            return await request.TryClaimAsync(own) ? own : null;
        });
        if (plan is null)
        {
            await TryAbortAsync(producer);
            return null;
        }
        await producer.CommitTransactionAsync(CancellationToken.None);
        await request.StoreResponseAsync(new StoredResponse(StatusCodes.Status200OK, MediaTypes.Json, plan.Response));
        lease.MayReuseId = true;
        // With a shared epoch, the late commit of a retry could end the next transaction.
        lease.IsReusable = plan.Transaction!.HasOwnEpoch;
        return plan.Response;
    }

    private async Task<TransactionResponse> WriteAsync(KafkaProducer producer, CancellationToken cancellation)
    {
        var sent = records.ConvertAll(record => producer.SendAsync(record, cancellation));
        var written = new List<TransactionRecordResponse>();
        foreach (var one in sent)
        {
            var (partition, offset, _) = await one;
            written.Add(new TransactionRecordResponse(partition.Topic, partition.Partition, offset));
        }
        foreach (var (group, positions) in offsets)
            await producer.SendOffsetsToTransactionAsync(positions, new ConsumerGroupMetadata(group), cancellation);
        return new TransactionResponse(clusterId, written);
    }

    // Only for steps before the commit, whose failure leaves no doubt.
    private static async Task<T> ReleaseOnFailureAsync<T>(KeyedRequest request, Task<T> step)
    {
        await Background.WhenEnded(step);
        if (!step.IsCompletedSuccessfully)
            await Background.WhenEnded(request.ReleaseAsync());
        return await step;
    }

    private static async Task<T> AbortOnFailureAsync<T>(KafkaProducer producer, Func<Task<T>> transaction)
    {
        producer.BeginTransaction();
        try
        {
            return await transaction();
        }
        catch (Exception error) when (!producer.IsFenced)
        {
            await TryAbortAsync(producer);
            if (error is KafkaException { Code: ErrorCode.TransactionAbortable, InnerException: KafkaException cause })
                throw cause;
            throw;
        }
    }

    // If the abort fails, the coordinator aborts the transaction when it times out.
    private static async Task TryAbortAsync(KafkaProducer producer)
    {
        try
        {
            await producer.AbortTransactionAsync(CancellationToken.None);
        }
        catch (Exception error) when (error is KafkaException or InvalidOperationException)
        {
            return;
        }
    }
}
