using Platform.Connectors.Converters;

namespace Platform.Connectors.Tests.Converters;

public sealed class BinaryDataConverterTests : IDisposable
{
    private const string Delegate = "delegate.converter.type";

    private readonly BinaryDataConverter _converter = new();

    public void Dispose() => _converter.Dispose();

    [Fact]
    public async Task Bytes_pass_through_and_the_delegate_converts_other_data()
    {
        Configure((Delegate, "org.apache.kafka.connect.json.JsonConverter"), ($"{Delegate}.schemas.enable", "false"));

        Assert.Equal("raw", await WriteAsync(new(Schema.Bytes, "raw"u8.ToArray())));
        Assert.Equal("\"text\"", await WriteAsync(new(Schema.String, "text")));
        Assert.Null(await WriteAsync(SchemaAndValue.Null));
    }

    [Fact]
    public async Task Other_data_is_an_error_without_a_delegate() =>
        Assert.Contains(Delegate, (await Assert.ThrowsAsync<DataException>(() => WriteAsync(new(null, 1)))).Message);

    [Theory]
    [InlineData("UnknownConverter", Delegate)]
    [InlineData("AvroConverter", $"{Delegate}.schema.registry.url")]
    public void An_invalid_delegate_is_reported_under_its_config(string type, string key) =>
        Assert.Equal(key, Assert.Throws<ConfigException>(() => Configure((Delegate, type))).Key);

    private void Configure(params (string, string)[] configs) =>
        _converter.Configure(new PluginContext(new Config(configs)), isKey: false);

    private async Task<string?> WriteAsync(SchemaAndValue data) =>
        await _converter.FromConnectDataAsync("t", data, default) is { } bytes
            ? Encoding.UTF8.GetString(bytes.Span)
            : null;
}
