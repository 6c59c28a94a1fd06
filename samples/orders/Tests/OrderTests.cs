using System.Net;
using System.Net.Http.Json;
using Microsoft.AspNetCore.Mvc.Testing;
using Platform.Testing.Host;
using Xunit;

namespace Orders.Tests;

public sealed class OrderTests
{
    [Fact]
    public async Task An_order_gets_an_invoice()
    {
        await using var platform = await PlatformTestHost.StartAsync();
        await using var service = new WebApplicationFactory<OrderHandler>().WithWebHostBuilder(host => host
            .UseSetting("Kafka:BootstrapServers", platform.BootstrapServers)
            .UseSetting("Kafka:SchemaRegistry:Url", platform.SchemaRegistryUrl.ToString()));
        using var http = service.CreateClient();

        using var accepted = await http.PostAsJsonAsync("/orders", new Order("order-1", "tea", Quantity: 2));

        Assert.Equal(new Invoice("order-1", 9.00m), await WaitForInvoiceAsync(http, accepted.Headers.Location!));
    }

    private static async Task<Invoice?> WaitForInvoiceAsync(HttpClient http, Uri location)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (true)
        {
            using var response = await http.GetAsync(location, timeout.Token);
            if (response.StatusCode != HttpStatusCode.NotFound)
                return await response.Content.ReadFromJsonAsync<Invoice>();
            await Task.Delay(100, timeout.Token);
        }
    }
}
