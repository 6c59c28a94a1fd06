namespace Platform.Compatibility;

/// <summary>A node that shares its machine: with a small heap, or with a directory that is in use.</summary>
[Trait("Suite", "Slow")]
public sealed class ProcessLimitTests : IDisposable
{
    private readonly TemporaryDirectory _data = new();

    public void Dispose() => _data.Dispose();

    [Fact, Requires(Need.Kcat)]
    public async Task A_batch_that_would_not_fit_into_the_heap_is_rejected_and_the_node_continues()
    {
        await using var broker = new BrokerProcess($"log.dirs={_data.Path}");
        broker.Environment["DOTNET_GCHeapHardLimit"] = "0x8000000";
        await broker.StartAsync();
        string[] produce = ["-b", broker.BootstrapServers, "-t", "big", "-P", "-z", "zstd", "-X", "message.max.bytes=200000000"];
        var record = Path.Combine(_data.Path, "record");
        await File.WriteAllBytesAsync(record, new byte[100_000_000]);

        await Assert.ThrowsAnyAsync<Exception>(() => ClientScript.KcatAsync(input: null, [.. produce, record]));
        await ClientScript.KcatAsync("small\n", produce);

        Assert.DoesNotContain(broker.Lines, line => line.Contains("OutOfMemory", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Storage_format_changes_nothing_while_another_process_holds_a_directory()
    {
        var used = Path.Combine(_data.Path, "used");
        var added = Path.Combine(_data.Path, "added");
        await using var broker = new BrokerProcess($"log.dirs={used}");
        await broker.StartAsync();
        var properties = Path.Combine(_data.Path, "server.properties");
        await File.WriteAllLinesAsync(properties,
        [
            "process.roles=broker", "node.id=1", "controller.listener.names=CONTROLLER", "controller.quorum.voters=2@127.0.0.1:9093",
            $"log.dirs={added}", $"metadata.log.dir={used}",
        ]);

        var (exitCode, _, errors) = await ClientScript.PlatformAsync(
            "storage", "format", "--config", properties, "--cluster-id", "5L6g3nShT-eMCtK--X86sw");

        Assert.NotEqual(0, exitCode);
        Assert.Contains($"{used} is in use", errors, StringComparison.Ordinal);
        Assert.False(Directory.Exists(added));
    }
}
