namespace Platform.Demo;

internal sealed record OrderItem(string Sku, int Quantity, decimal UnitPrice);

internal sealed record Order(string OrderId, string CustomerId, IReadOnlyList<OrderItem> Items, decimal Total, string Country, DateTimeOffset PlacedAt);

internal sealed record Payment(string OrderId, int AmountCents, string Method, bool Approved, DateTimeOffset PaidAt);

internal sealed record PageView(string CustomerId, string Path, int DurationMs);

internal sealed record Email(string To, string Template, string OrderId);

/// <summary>Generates the random records of the demo shop.</summary>
internal static class ShopEvents
{
    public const string OrderSchema = """
        {
          "type": "record", "name": "Order", "namespace": "com.example.shop",
          "fields": [
            {"name": "order_id", "type": "string"},
            {"name": "customer_id", "type": "string"},
            {"name": "items", "type": {"type": "array", "items": {"type": "record", "name": "OrderItem", "fields": [
              {"name": "sku", "type": "string"},
              {"name": "quantity", "type": "int"},
              {"name": "unit_price", "type": {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}}
            ]}}},
            {"name": "total", "type": {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}},
            {"name": "country", "type": "string", "doc": "ISO 3166-1 alpha-2"},
            {"name": "placed_at", "type": {"type": "long", "logicalType": "timestamp-millis"}}
          ]
        }
        """;

    public const string PaymentSchema = """
        syntax = "proto3";
        package com.example.shop;

        import "google/protobuf/timestamp.proto";

        message Payment {
          string order_id = 1;
          int32 amount_cents = 2;
          string method = 3;
          bool approved = 4;
          google.protobuf.Timestamp paid_at = 5;
        }
        """;

    private const int Customers = 500;
    private const int MaxItems = 3;
    private const double ApprovalRate = 0.95;

    private static readonly string[] Countries = ["BR", "DE", "FR", "IN", "JP", "US"];
    private static readonly string[] PaymentMethods = ["card", "invoice", "wallet"];
    private static readonly OrderItem[] Catalog =
        [new("coffee-beans", 1, 14.90m), new("grinder", 1, 79.00m), new("kettle", 1, 42.50m), new("mug", 1, 8.95m), new("paper-filters", 1, 3.49m)];

    public static Order NewOrder(DateTimeOffset now)
    {
        var items = Enumerable.Range(0, Random.Shared.Next(1, MaxItems + 1))
            .Select(static _ => Pick(Catalog) with { Quantity = Random.Shared.Next(1, MaxItems + 1) })
            .ToList();
        var total = items.Sum(static item => item.Quantity * item.UnitPrice);
        return new Order($"order-{Random.Shared.GetHexString(10, lowercase: true)}", NewCustomerId(), items, total, Pick(Countries), now);
    }

    public static Payment PaymentFor(Order order) =>
        new(order.OrderId, (int)(order.Total * 100), Pick(PaymentMethods), Random.Shared.NextDouble() < ApprovalRate, order.PlacedAt);

    public static Email ConfirmationOf(Order order) => new($"{order.CustomerId}@example.com", "order-confirmation", order.OrderId);

    public static PageView NewPageView() => new(NewCustomerId(), $"/products/{Pick(Catalog).Sku}", Random.Shared.Next(200, 30_000));

    private static string NewCustomerId() => $"customer-{Random.Shared.Next(Customers)}";

    private static T Pick<T>(T[] choices) => choices[Random.Shared.Next(choices.Length)];
}
