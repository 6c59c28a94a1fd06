namespace Platform.Dashboard.Tests.Monitoring;

public sealed class SharePositionTests
{
    private static readonly SharePosition Before = SharePosition.Next(null, startOffset: 10, lag: 85, endOffset: 100);

    [Fact]
    public void Records_that_arrive_between_the_two_requests_are_no_progress() =>
        Assert.Equal(15, SharePosition.Next(Before, startOffset: 10, lag: 95, endOffset: 113).Offset);

    [Theory]
    [InlineData(16, 94, 16)]
    [InlineData(10, 50, 60)]
    public void A_new_start_offset_and_a_smaller_lag_are_progress(long startOffset, long lag, long position) =>
        Assert.Equal(position, SharePosition.Next(Before, startOffset, lag, endOffset: 110).Offset);

    [Fact]
    public void Without_a_lag_the_position_is_the_start_offset() =>
        Assert.Equal(10, SharePosition.Next(Before, startOffset: 10, lag: -1, endOffset: 110).Offset);
}
