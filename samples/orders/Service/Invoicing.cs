using System.Collections.Concurrent;
using Platform.Client.Consuming;
using Platform.Client.Hosting;

namespace Orders;

public sealed record Order(string Id, string Item, int Quantity)
{
    public const string Topic = "shop-orders";
}

public sealed record Invoice(string OrderId, decimal Total);

/// <summary>Stands for a database.</summary>
public sealed class Invoices
{
    private readonly ConcurrentDictionary<string, Invoice> _byOrder = new();

    public void Save(Invoice invoice) => _byOrder[invoice.OrderId] = invoice;

    public Invoice? Find(string orderId) => _byOrder.GetValueOrDefault(orderId);
}

public sealed class OrderHandler(Invoices invoices) : IRecordHandler<string, Order>
{
    private const decimal UnitPrice = 4.50m;

    // A record can arrive twice, so the order's id is the invoice's key.
    public Task HandleAsync(ConsumeResult<string, Order> record, CancellationToken cancellation)
    {
        if (record.Value is { } order)
            invoices.Save(new Invoice(order.Id, order.Quantity * UnitPrice));
        return Task.CompletedTask;
    }
}
