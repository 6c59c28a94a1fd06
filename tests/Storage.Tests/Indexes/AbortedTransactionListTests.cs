using Platform.Storage.Indexes;

namespace Platform.Storage.Tests.Indexes;

/// <summary>Searches among the markers at offsets 0, 10, ... 90.</summary>
public sealed class AbortedTransactionListTests
{
    [Theory, InlineData(0, 10), InlineData(40, 6), InlineData(41, 5), InlineData(91, 0)]
    public void A_search_starts_at_its_offset_and_is_not_affected_by_a_truncation(long offset, int count)
    {
        var all = Enumerable.Range(0, 10).Select(static i => new AbortedTransaction(i, 0, i * 10, 0)).ToList();
        var list = new AbortedTransactionList();
        all.ForEach(aborted => list.Add(aborted));

        var found = list.From(offset);
        list.KeepFirst(7);
        list.Add(new AbortedTransaction(99, 0, 75, 0));

        Assert.Equal(all.TakeLast(count), found.ToArray());
    }
}
