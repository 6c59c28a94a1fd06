using System.Text.Json.Nodes;

namespace Platform.Api.Tests.SchemaRegistry.Kms;

/// <summary>A service that is slow holds up neither the registry nor itself.</summary>
public sealed class KmsLimitTests
{
    private static readonly StandInAnswer Encrypted = new(new() { ["data"] = new JsonObject { ["ciphertext"] = "vault:v1:AA==" } });

    private static Platform.Api.SchemaRegistry.Keys.StoredKek Kek(StandInServer vault) =>
        KmsCalls.Kek("hcvault", vault.Address + "transit/keys/k", ("token.id", "t"));

    [Fact]
    public async Task A_call_ends_when_its_time_is_over()
    {
        using var answers = new ManualResetEventSlim();
        await using var vault = await StandInServer.StartAsync(_ =>
        {
            answers.Wait();
            return Encrypted;
        });
        using var calls = new KmsCalls(vault.Options(("VAULT_ADDR", vault.Address.ToString())) with { CallTimeout = TimeSpan.FromMilliseconds(50) });

        var (code, text) = await calls.RefusalAsync(Kek(vault));
        answers.Set();

        Assert.Equal(50070, code);
        Assert.Contains("there was no response within 50 ms. Check that the registry can reach the service", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_so_many_calls_are_under_way_at_once()
    {
        const int limit = 2;
        var (now, most) = (0, 0);
        // Each waits for a second one, so that as many as may come are there together.
        using var pairs = new Barrier(limit);
        await using var vault = await StandInServer.StartAsync(_ =>
        {
            InterlockedMax(ref most, Interlocked.Increment(ref now));
            pairs.SignalAndWait();
            Interlocked.Decrement(ref now);
            return Encrypted;
        });
        using var calls = new KmsCalls(vault.Options(("VAULT_ADDR", vault.Address.ToString())) with
        {
            MaxConcurrentCalls = limit,
            CallTimeout = TimeSpan.FromMinutes(1),
        });
        var kek = Kek(vault);

        await Task.WhenAll(Enumerable.Range(0, 4 * limit).Select(_ => calls.EncryptAsync(kek)));

        Assert.Equal(limit, most);
    }

    private static void InterlockedMax(ref int most, int value)
    {
        for (var known = Volatile.Read(ref most); value > known; known = Volatile.Read(ref most))
            Interlocked.CompareExchange(ref most, value, known);
    }
}
