namespace Platform.Cluster.Sharing;

/// <summary>What a member says of a record, with the numbers of Kafka's messages.</summary>
public enum Verdict : sbyte
{
    /// <summary>There was no record at the offset.</summary>
    Gap = 0,

    /// <summary>It is done.</summary>
    Accept = 1,

    /// <summary>Somebody else may try.</summary>
    Release = 2,

    /// <summary>Nobody shall have it again.</summary>
    Reject = 3,

    /// <summary>It takes longer.</summary>
    Renew = 4,
}

/// <summary>What a member says of records that follow each other.</summary>
/// <param name="First">The first of them.</param>
/// <param name="Last">The last of them.</param>
/// <param name="Verdicts">One for all, or one for each.</param>
public readonly record struct Acknowledgement(long First, long Last, IReadOnlyList<sbyte> Verdicts)
{
    /// <summary>Why it makes no sense, whatever the records are like; null when it does.</summary>
    /// <param name="after">Last record of the acknowledgement before; -1 for none.</param>
    /// <param name="mayRenew">Whether records may be kept for longer.</param>
    public string? Problem(long after, bool mayRenew) =>
        First > Last || First < 0 ? $"Offsets {First} to {Last} are not a valid range."
        : First <= after ? $"Offset {First} comes after {after}: ranges must be in order and must not overlap."
        : Verdicts.Count == 0 ? $"The records {First} to {Last} have no acknowledge type."
        : Verdicts.Count > 1 && Verdicts.Count != Last - First + 1 ? $"{Verdicts.Count} acknowledge types are given for {Last - First + 1} records."
        : Verdicts.Any(verdict => verdict is < (sbyte)Verdict.Gap or > (sbyte)Verdict.Renew) ? "An acknowledge type is unknown."
        : !mayRenew && Verdicts.Contains((sbyte)Verdict.Renew) ? "RENEW is allowed only in a request that sets isRenewAck."
        : null;

    /// <summary>The verdicts with the records that each is about; equal ones that follow each other are one.</summary>
    public IEnumerable<(long First, long Last, Verdict Verdict)> Parts()
    {
        if (Verdicts.Count == 1)
        {
            yield return (First, Last, (Verdict)Verdicts[0]);
            yield break;
        }
        for (var (from, i) = (0, 1); i <= Verdicts.Count; i++)
        {
            if (i < Verdicts.Count && Verdicts[i] == Verdicts[from])
                continue;
            yield return (First + from, First + i - 1, (Verdict)Verdicts[from]);
            from = i;
        }
    }
}
