using Platform.Dashboard.Features.Messages;

namespace Platform.Dashboard.Tests.Features;

public sealed class PartitionOptionsTests
{
    [Fact]
    public void Every_partition_of_a_large_topic_is_offered()
    {
        var options = PartitionOptions.Of(10_000, "All").ToList();

        Assert.Equal((10_001, "All", "9999"), (options.Count, options[0].Text, options[^1].Value));
    }
}
