using Platform.Connect.Mappings;
using Platform.Connectors.S3;

namespace Platform.Connectors.Tests.S3;

public sealed class AvroFileMutationTests
{
    private static readonly Schema Row = Schema.Struct("Row", new("id", Schema.Int64 with { Default = 1 }),
        new("tags", Schema.Array(Schema.String.Optional())), new("counts", Schema.Map(Schema.String, Schema.Int16)),
        new("price", Schema.Decimal(2)), new("at", Schema.Timestamp));

    [Theory]
    [InlineData("null")]
    [InlineData("deflate")]
    [InlineData("snappy")]
    public async Task A_mutated_file_is_read_or_reported_as_corrupt(string codec)
    {
        var file = await WriteAsync(codec, Row, Enumerable.Range(0, 40).Select(id => (Value)Row.NewStruct(id,
            Value.FromArray($"t{id}", Value.Null), Value.FromMap([new("a", id)]), 1.25m, DateTimeOffset.UnixEpoch)));
        Assert.Equal(40, Count(file));

        await ByteMutations.AssertHandledAsync(
            3000, random => Count(ByteMutations.Mutate(file, random)), ObjectReader.IsCorruption);
    }

    [Fact]
    public async Task A_block_that_declares_too_few_records_is_corrupt()
    {
        var file = await WriteAsync("null", Schema.Boolean, [true, false]);

        // The count is followed by the size, two values and the marker. 2 encodes the count 1.
        file[^(4 + AvroFileWriter.SyncMarkerBytes)] = 2;

        Assert.Throws<DataException>(() => Count(file));
    }

    [Theory]
    [InlineData(new byte[] { 0xc0, 0x9a, 0x0c }, true)]
    [InlineData(new byte[] { 0xfe, 0xff, 0xff, 0x3f }, false)]
    public async Task The_number_of_empty_records_in_a_block_is_limited(byte[] count, bool isAllowed)
    {
        var header = await WriteAsync("null", Schema.Struct("Empty"), []);

        byte[] file = [.. header, .. count, 0, .. header[^AvroFileWriter.SyncMarkerBytes..]];

        if (isAllowed)
            Assert.Equal(100_000, Count(file));
        else
            Assert.Throws<DataException>(() => Count(file));
    }

    private static int Count(byte[] file) => AvroFileReader.Read(new MemoryStream(file)).Count();

    private static async Task<byte[]> WriteAsync(string codec, Schema schema, IEnumerable<Value> values)
    {
        var writer = AvroFileWriter.Format(codec, new MappingOptions()).CreateWriter(schema);
        foreach (var value in values)
            writer.Add(new SinkRecord { Topic = "t", Value = new(schema, value) });
        return [.. await writer.FinishAsync(CancellationToken.None)];
    }
}
