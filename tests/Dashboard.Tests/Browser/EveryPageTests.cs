using Microsoft.Playwright;
using Platform.Dashboard.Hosting;
using Platform.Dashboard.Tests.Features.Connectors;
using Platform.Dashboard.Tests.Records.Decoding;
using static Microsoft.Playwright.Assertions;

namespace Platform.Dashboard.Tests.Browser;

/// <summary>What holds for all pages: they open by their address, without an error, and for people who do not see or use a mouse.</summary>
public sealed class EveryPageTests(Chromium chromium) : ConsolePage(chromium)
{
    private readonly List<string> _errors = [];
    private RegistryStub _registry = null!;
    private JavaWorkerStub _worker = null!;

    private protected override IClusterSource Cluster { get; } = new MovingCluster(new FakeCluster().WithBrokers(1, 2)
        .WithTopic("orders", 2, [1, 2]).WithTopic("payments", 1, [2, 1], isr: [2])
        .WithGroup("billing", "Stable", 1, "orders", 0, 0).WithGroup("..", "Stable", 1, "orders", 0, 0), "orders");

    protected override DashboardOptions Options => base.Options with { SchemaRegistry = () => _registry.Address, Connect = () => _worker.ClientProperties };

    /// <summary>Addresses below the cluster's, with the titles of their pages.</summary>
    public static TheoryData<string, string> Pages => new()
    {
        { "", "Overview" },
        { "?range=7d", "Overview" },
        { "/groups/billing?from=0&to=253402300799999", "billing" },
        { "/topics", "Topics" },
        { "/topics?sort=-MessagesPerSecond&q=o", "Topics" },
        { "/topics/orders", "orders" },
        { "/topics/orders/messages", "orders" },
        { "/topics/orders/messages?in=expression", "orders" },
        { "/topics/orders/messages/0/1", "orders 0-1" },
        { "/topics/orders/produce", "orders" },
        { "/topics/orders/groups", "orders" },
        { "/topics/orders/settings", "orders" },
        { "/topics/nothing", "nothing" },
        { "/deleted-topics", "Recently deleted" },
        { "/groups", "Consumer groups" },
        { "/groups/billing", "billing" },
        { "/group?id=..", ".." },
        { "/reset?group=billing", "Reset offsets" },
        { "/offset-history?group=billing", "Offset history" },
        { "/topics/orders/flow", "orders" },
        { "/topics/orders/producers", "orders" },
        { "/topics/orders/statistics", "orders" },
        { "/map", "Map" },
        { "/map?item=topic:orders", "Map" },
        { "/queues", "Queues" },
        { "/queues/invoices", "invoices" },
        { "/sql", "SQL editor" },
        { "/transactions", "Transactions" },
        { "/transactions/payments-7", "payments-7" },
        { "/transaction?id=..", ".." },
        { "/links", "Cluster links" },
        { "/backups", "Backups" },
        { "/features", "Feature versions" },
        { "/dashboard-users", "Dashboard users" },
        { "/swagger", "Swagger UI" },
        { "/topics/orders/connect", "Connect an application" },
        { "/quotas", "Quotas" },
        { "/users", "Users" },
        { "/api-keys", "API keys" },
        { "/acls", "ACLs" },
        { "/acls/check?who=alice&name=orders", "Check access" },
        { "/moves", "Partition reassignments" },
        { "/schemas", "Schemas" },
        { "/schemas/new", "New schema" },
        { "/schemas/new?subject=orders-value", "New version" },
        { "/schemas/orders-value", "orders-value" },
        { "/schemas/orders-value?compare=1", "orders-value" },
        { "/schemas/orders-value?compare=1&columns=1", "orders-value" },
        { "/schema?subject=shop%2F..%2Forders", "shop/../orders" },
        { "/brokers", "Brokers" },
        { "/brokers/1", "Broker 1" },
        { "/brokers/all", "Cluster-wide configuration" },
        { "/alerts", "Alerts" },
        { "/events", "Events" },
        { "/audit", "Audit log" },
    };

    public override async Task InitializeAsync()
    {
        _registry = (await RegistryStub.StartAsync())
            .Add(1, "orders-value", "AVRO", """{"type":"record","name":"Order","fields":[{"name":"id","type":"string"}]}""")
            .Add(2, "orders-value", "AVRO", """{"type":"record","name":"Order","fields":[{"name":"id","type":"long"}]}""");
        _worker = await JavaWorkerStub.StartAsync();
        await base.InitializeAsync();
        Page.PageError += (_, error) => _errors.Add(error);
        Page.Console += (_, message) =>
        {
            if (message.Type == "error")
                _errors.Add(message.Text);
        };
    }

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        await _registry.DisposeAsync();
        await _worker.DisposeAsync();
    }

    [Theory]
    [MemberData(nameof(Pages))]
    [Trait("Suite", "Slow")]
    public async Task It_opens_by_its_address_and_can_be_used_by_everybody(string path, string title)
    {
        await Page.OpenAsync($"/c/test{path}");
        await Expect(Page).ToHaveTitleAsync($"{title} · test · Platform");
        await Expect(Page.Locator("h1")).ToHaveCountAsync(1);
        await Page.AssertUsableAsync();
        Assert.Empty(_errors);
    }

    [Theory]
    [InlineData("/connectors", "Connectors", "0 of 1")]
    [InlineData("/connector?id=..", "..", "The archive rejected [hidden]")]
    [InlineData("/connectors/new", "New connector", "ArchiveSinkConnector")]
    [InlineData("/connectors/edit?id=archive", "Edit connector", "passphrase")]
    [Trait("Suite", "Slow")]
    public async Task A_connector_page_is_accessible_with_the_data_of_a_Java_worker(string path, string title, string content)
    {
        await Page.OpenAsync($"/c/test{path}");
        await Expect(Page.Locator("main")).ToContainTextAsync(content);

        await Expect(Page).ToHaveTitleAsync($"{title} · test · Platform");
        await Page.AssertUsableAsync();
        Assert.Empty(_errors);
    }

    [Fact]
    [Trait("Suite", "Slow")]
    public async Task A_read_only_dashboard_disables_all_connector_actions()
    {
        await App.DisposeAsync();
        await StartAsync(Options with { IsReadOnly = true });

        await Page.OpenAsync($"{DashboardHost.AddressOf(App)}c/test/connectors/archive");

        await Expect(Page.Locator("main button:disabled")).ToHaveTextAsync(
            ["Restart failed", "Pause", "Stop", "Restart", "Edit", "Delete", "Restart task", "Reset offsets"]);
    }

    [Fact]
    public async Task The_search_finds_a_connector()
    {
        await Page.OpenAsync("/c/test");
        await Page.Keyboard.PressAsync("Control+k");
        await Page.FillAsync("#palette", "archive");
        await Page.Locator("#palette-0", new() { HasText = "archive" }).ClickAsync();

        await Expect(Page).ToHaveTitleAsync("archive · test · Platform");
    }

    [Fact]
    public async Task A_button_without_a_name_is_noticed()
    {
        await Page.SetContentAsync("<button></button>");

        var failure = await Assert.ThrowsAnyAsync<Exception>(() => Page.AssertAccessibleAsync("dark"));

        Assert.Contains("button-name", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Control+k", "#palette-found")]
    [InlineData("?", ".keys")]
    [Trait("Suite", "Slow")]
    public async Task What_the_keys_open_can_be_used_by_everybody(string key, string content)
    {
        await Page.OpenAsync("/c/test");
        await Page.Keyboard.PressAsync(key);
        await Expect(Page.Locator(content)).ToBeVisibleAsync();
        await Page.AssertAccessibleAsync("dark");

        await Page.EvaluateAsync("() => document.querySelector('[data-theme-toggle]').click()");
        await Page.AssertAccessibleAsync("light");
        Assert.Empty(_errors);
    }
}
