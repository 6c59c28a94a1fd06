using Platform.Streams.State;

namespace Platform.Streams.Operators;

/// <summary>What a left row asks of the task that has its right row. The values are stored in topics.</summary>
internal enum SubscriptionKind : byte
{
    Unsubscribe = 0,
    RespondIfPresent = 1,
    RespondAlways = 2,
}

/// <summary>A message to the partition of a foreign key.</summary>
internal sealed record Subscription(SubscriptionKind Kind, byte[] PrimaryKey)
{
    public static Codec<Subscription> Codec { get; } = new(
        subscription => [(byte)subscription.Kind, .. subscription.PrimaryKey],
        data => new((SubscriptionKind)data!.Value.Span[0], data.Value[1..].ToArray()));
}

/// <summary>The right row of a foreign key, or null if there is none, sent to the partition of a left row.</summary>
internal sealed record SubscriptionResponse(byte[] ForeignKey, byte[]? RightValue)
{
    public static Codec<SubscriptionResponse> Codec { get; } = new(
        response => [.. ByteKeys.Delimit(response.ForeignKey), (byte)(response.RightValue is null ? 0 : 1), .. response.RightValue ?? []],
        data => Read(data!.Value));

    private static SubscriptionResponse Read(ReadOnlyMemory<byte> rest)
    {
        var foreignKey = ByteKeys.TakeDelimited(ref rest).ToArray();
        return new(foreignKey, rest.Span[0] == 0 ? null : rest[1..].ToArray());
    }
}
