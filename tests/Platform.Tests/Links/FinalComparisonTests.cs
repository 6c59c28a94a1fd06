using System.Net.Http.Json;

namespace Platform.Tests.Links;

/// <summary>A promotion compares the configs of all subjects, where the link's other runs take turns.</summary>
[Trait("Suite", "Slow")]
public sealed class FinalComparisonTests
{
    [Fact]
    public async Task A_promotion_shows_a_difference_that_only_its_own_comparison_finds()
    {
        await using var first = await DevSite.StartAsync();
        await using var second = await DevSite.StartAsync();
        using var http = new HttpClient();
        await first.CreateTopicsAsync("numbers");
        await SetAsync(first, "copied", "FULL");
        await second.LinksAsync($"create move --source {first.Process.BootstrapServers} -s metadata.sync.ms=60000 "
            + $"--source-schema-registry {first.Process.Registry} -s services=registry "
            + $"-s target.schema.registry.url={second.Process.Registry}");
        await Eventually.TrueAsync(async () => (await http.GetAsync(ConfigOf(second, "copied"))).IsSuccessStatusCode);
        await second.UntilLinkAsync("move", link => link.Mirrors.Count > 0 && link.Mirrors.All(one => one.Lag == 0));
        await SetAsync(second, "users", "NONE");
        await SetAsync(first, "users", "FULL");

        Assert.Contains("users keeps another config", await second.LinksAsync("promote move"));

        static Uri ConfigOf(DevSite site, string subject) => new(site.Process.Registry, $"config/{subject}");

        async Task SetAsync(DevSite site, string subject, string compatibility) =>
            (await http.PutAsJsonAsync(ConfigOf(site, subject), new { compatibility })).EnsureSuccessStatusCode();
    }
}
