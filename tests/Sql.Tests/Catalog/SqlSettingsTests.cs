using Platform.Sql.Catalog;
using Platform.Sql.Types;

namespace Platform.Sql.Tests.Catalog;

public sealed class SqlSettingsTests
{
    [Theory]
    [InlineData("cache.max.bytes.buffering")]
    [InlineData("ksql.streams.cache.max.bytes.buffering")]
    [InlineData("ksql.streams.statestore.cache.max.bytes")]
    public void Property_has_one_value_under_all_its_names(string name)
    {
        var settings = SqlSettings.Default.With(name, "0");

        Assert.Equal(0, SqlSettings.Restore(settings.Overrides).NumberOf(SqlSettings.CacheMaxBytes));
        Assert.Empty(settings.With("statestore.cache.max.bytes", null).Overrides);
    }

    [Fact]
    public void Client_properties_need_no_prefix_and_those_without_an_effect_are_reported()
    {
        var settings = SqlSettings.Default.With("ksql.streams.producer.linger.ms", "10").With("batch.size", "500")
            .With("ksql.streams.topology.optimization", "all");

        Assert.Equal([new("batch.size", "500"), new("linger.ms", "10")],
            ClientSettings.Under(ClientSettings.ProducerPrefix, settings).ToList());
        Assert.Contains("'topology.optimization' is set. It has no effect.", Assert.Single(settings.Warnings));
    }

    [Theory]
    [InlineData("producer.acks", "0", "one of all, -1")]
    [InlineData("producer.bootstrap.servers", "other:9092", "is unknown")]
    [InlineData("auto.ofset.reset", "earliest", "Did you mean 'auto.offset.reset'?")]
    [InlineData("auto.offset.reset", "first", "one of earliest, latest")]
    [InlineData("num.stream.threads", "0", "from 1 to 64")]
    [InlineData("ksql.service.id", "other", "server's configuration")]
    public void Invalid_property_is_rejected_with_a_hint(string name, string value, string hint) =>
        Assert.Contains(hint, Assert.Throws<SqlException>(() => SqlSettings.Default.With(name, value)).Message, StringComparison.Ordinal);
}
