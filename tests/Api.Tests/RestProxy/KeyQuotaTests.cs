using Platform.Api.RestProxy.Idempotency;

namespace Platform.Api.Tests.RestProxy;

public sealed class KeyQuotaTests
{
    private const long LifetimeMs = 1_000;

    private readonly KeyQuota _quota = new(LifetimeMs);

    [Fact]
    public void A_caller_that_has_used_up_the_keys_does_not_lock_out_another_one()
    {
        var keys = KeyQuota.MaxKeys;
        while (_quota.TryTake("importer", keys, nowMs: 0))
            keys++;

        Assert.Equal(KeyQuota.MaxKeys + KeyQuota.ReservedKeysPerCaller, keys);
        Assert.True(_quota.TryTake("checkout", keys, nowMs: 0));
        Assert.True(_quota.TryTake("importer", keys, nowMs: LifetimeMs));
    }

    [Fact]
    public void Many_callers_together_cannot_exceed_the_reserve() =>
        Assert.False(_quota.TryTake("checkout", 2 * KeyQuota.MaxKeys, nowMs: 0));
}
