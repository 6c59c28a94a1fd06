namespace Platform.Chaos.Pipeline;

/// <summary>The manual's two repairs for a replication slot that is ahead of the connector's restored offset.</summary>
internal sealed class SlotRepair(PipelineServers servers, Bank bank, BankPipeline pipeline)
{
    private const string Slot = "debezium";
    private const string Copy = "debezium_backup";

    /// <summary>Precedes a backup. The copy keeps the changes from this moment on.</summary>
    public async Task CopySlotAsync()
    {
        await DropAsync(Copy);
        await bank.RunAsync($"select pg_copy_logical_replication_slot('{Slot}', '{Copy}')");
    }

    /// <summary>The connector continues at its restored offset, so this also checks that offset.</summary>
    public async Task UseCopyAsync()
    {
        await DropAsync(Slot);
        await bank.RunAsync($"select pg_copy_logical_replication_slot('{Copy}', '{Slot}')");
        await pipeline.ConnectAsync(HttpMethod.Post, $"{BankPipeline.Source}/restart?includeTasks=true");
    }

    /// <summary>Streams from a new slot, and reads the rows that the restored topics lack.</summary>
    public async Task SnapshotAsync(long lastRestoredEntry)
    {
        await pipeline.ConnectAsync(HttpMethod.Put, $"{BankPipeline.Source}/stop");
        await DropAsync(Slot);
        await ConnectorsAsync("reset-offsets", BankPipeline.Source);
        await pipeline.ConfigureSnapshotModeAsync("no_data");
        await pipeline.ConnectAsync(HttpMethod.Put, $"{BankPipeline.Source}/resume");
        await UntilStreamingAsync();
        await ConnectorsAsync("snapshot", BankPipeline.Source, "--table", "public.accounts");
        await ConnectorsAsync(
            "snapshot", BankPipeline.Source, "--table", "public.entries", "--where", $"id > {lastRestoredEntry}");
    }

    private Task UntilStreamingAsync() => Eventually.TrueAsync(async () =>
        (await bank.RunAsync("select 1 from pg_stat_replication where state = 'streaming'")).Length > 0);

    // The server releases a slot shortly after its client has disconnected.
    private Task DropAsync(string slot) => Eventually.SucceedAsync(
        () => bank.RunAsync(
            $"select pg_drop_replication_slot(slot_name) from pg_replication_slots where slot_name = '{slot}'"),
        error => error is InvalidOperationException);

    private Task<string> ConnectorsAsync(params string[] arguments) => TestCommand
        .Platform(["connectors", .. arguments, "--connect", $"http://{servers.AddressOf(Role.Connect)}"])
        .SucceedAsync();
}
