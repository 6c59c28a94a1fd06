using Orders;
using Platform.Client.Hosting;
using Platform.Client.Producing;
using Platform.Serialization.Serializers;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddSingleton<Invoices>();
builder.Services.AddKafka(builder.Configuration.GetSection("Kafka"))
    .AddAvro<Order>()
    .AddProducer<string, Order>()
    .AddConsumer<string, Order, OrderHandler>(new HostedConsumerOptions
    {
        Topics = [Order.Topic],
        OnHandlerFailure = FailureAction.DeadLetter,
        OnDeserializationFailure = FailureAction.DeadLetter,
        DeadLetterTopic = "orders-failed",
    });

var app = builder.Build();

app.MapPost("/orders", async (Order order, KafkaProducer<string, Order> producer, CancellationToken cancellation) =>
{
    if (order is not { Id.Length: > 0, Item.Length: > 0, Quantity: > 0 })
        return Results.BadRequest("An order needs an id, an item and a positive quantity.");
    // The response waits until the brokers have stored the order.
    await producer.SendAsync(Order.Topic, order.Id, order, cancellation);
    return Results.Accepted($"/invoices/{Uri.EscapeDataString(order.Id)}");
});

app.MapGet("/invoices/{orderId}", (string orderId, Invoices invoices) =>
    invoices.Find(orderId) is { } invoice ? Results.Ok(invoice) : Results.NotFound());

app.Run();
