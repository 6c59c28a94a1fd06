using Platform.Api.RestProxy.Idempotency;

namespace Platform.Api.Tests.RestProxy;

/// <summary>Every proxy derives the same owner of a key from the order of the records.</summary>
public sealed class KeyTableTests
{
    private const long LifetimeMs = 1_000;

    private readonly KeyTable _table = new();
    private long _nextOffset;

    [Fact]
    public void The_first_claim_wins()
    {
        var first = Apply(KeyRecordType.Claim);
        var second = Apply(KeyRecordType.Claim);
        Apply(KeyRecordType.Response, about: second);

        Assert.Equal((first, false), (Find()!.Value.ClaimOffset, Find()!.Value.IsComplete));
    }

    [Fact]
    public void An_open_claim_is_replaced_once()
    {
        var first = Apply(KeyRecordType.Claim);
        var second = Apply(KeyRecordType.Claim, about: first);
        Apply(KeyRecordType.Claim, about: first);
        Apply(KeyRecordType.Release, about: first);

        Assert.Equal(second, Find()!.Value.ClaimOffset);
    }

    [Fact]
    public void A_response_is_final()
    {
        var claim = Apply(KeyRecordType.Claim);
        var response = Apply(KeyRecordType.Response, about: claim);
        Apply(KeyRecordType.Response, about: claim);
        Apply(KeyRecordType.Claim, about: claim);
        Apply(KeyRecordType.Release, about: claim);

        Assert.Equal(response, Find()!.Value.ResponseOffset);
    }

    [Fact]
    public void The_time_of_the_record_decides_whether_an_earlier_claim_has_expired()
    {
        var first = Apply(KeyRecordType.Claim);
        Apply(KeyRecordType.Claim, timestampMs: LifetimeMs - 1);
        Assert.Equal(first, Find()!.Value.ClaimOffset);

        var later = Apply(KeyRecordType.Claim, timestampMs: LifetimeMs);

        Assert.Equal(later, Find(nowMs: LifetimeMs)!.Value.ClaimOffset);
    }

    [Fact]
    public void An_expired_key_frees_its_memory()
    {
        Apply(KeyRecordType.Claim);

        Assert.NotNull(Find(nowMs: LifetimeMs - 1));
        Assert.Null(Find(nowMs: LifetimeMs));
        Assert.Equal(0, _table.Count);
    }

    private KeyState? Find(long nowMs = 0) => _table.Find(UInt128.MaxValue, nowMs);

    private long Apply(KeyRecordType type, long about = KeyState.NoOffset, long timestampMs = 0)
    {
        var value = new KeyRecord(type, UInt128.MaxValue, RequestDigest: -7, about, timestampMs + LifetimeMs).Encode("payload"u8);
        _table.Apply(KeyRecord.Decode(value)!.Value, _nextOffset, timestampMs, nowMs: 0);
        return _nextOffset++;
    }
}
