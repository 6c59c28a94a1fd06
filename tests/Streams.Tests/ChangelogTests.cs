using Platform.Streams.Runtime;
using Platform.Streams.State;

namespace Platform.Streams.Tests;

public sealed class ChangelogTests
{
    [Theory]
    [InlineData(false, false, 12, 13)]
    [InlineData(false, false, 13, 12)]
    [InlineData(false, false, -1, 12)]
    [InlineData(false, true, 13, 14)]
    [InlineData(true, false, 11, 12)]
    [InlineData(true, false, 12, 12)]
    [InlineData(true, true, 12, 13)]
    public void A_commit_fails_only_if_its_records_get_offsets_that_were_used(
        bool fails, bool isTransactional, int first, int second)
    {
        var changelog = new Changelog(new("changelog", 0), store: null!, TimeProvider.System);
        Commit(10, 11);

        Assert.Equal(fails, Record.Exception(() => Commit(first, second)) is KafkaException);

        void Commit(long one, long other)
        {
            changelog.OnAcknowledged(new(changelog.Partition, one, Timestamp: 1), isLastWrite: false);
            changelog.OnAcknowledged(new(changelog.Partition, other, Timestamp: 1), isLastWrite: true);
            changelog.OnFlushed([new StoreWrite([1], [1]), new StoreWrite([2], [2])], isTransactional);
        }
    }
}
