namespace Platform.Cluster.Tests.Configuration;

/// <summary>Only directories that a broker has can be closed to new replicas (KIP-1066).</summary>
public sealed class CordonedDirectoriesTests
{
    private static readonly string[] LogDirs = ["/disk1", "/disk2/"];

    [Theory]
    [InlineData]
    [InlineData("*")]
    [InlineData("/disk1/", "/disk2")]
    public void Its_own_directories_or_all_of_them_can_be_named(params string[] cordoned) =>
        Assert.Null(CordonedDirectories.Problem(cordoned, LogDirs));

    [Theory]
    [InlineData("lists /disk3, which is not a log directory of this broker. Use /disk1, /disk2/, or * for all", "/disk1", "/disk3")]
    [InlineData("cannot combine * with directories", "*", "/disk1")]
    public void Anything_else_is_refused_with_what_is_allowed(string reason, params string[] cordoned) =>
        Assert.StartsWith(reason, CordonedDirectories.Problem(cordoned, LogDirs));

    [Fact]
    public void A_broker_does_not_start_with_a_directory_that_it_does_not_have()
    {
        const string properties = """
            process.roles=broker
            node.id=2
            controller.quorum.voters=1@localhost:9093
            controller.listener.names=CONTROLLER
            listeners=PLAINTEXT://localhost:9092
            log.dirs=/disk1
            cordoned.log.dirs=/disk3
            """;

        Assert.Contains("cordoned.log.dirs=/disk3: lists /disk3", Assert.Throws<ConfigException>(() => BrokerConfig.Parse(properties)).Message);
    }
}
