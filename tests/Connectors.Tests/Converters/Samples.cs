using Platform.Connect.Java;

namespace Platform.Connectors.Tests.Converters;

/// <summary>Data that every converter with schemas must preserve.</summary>
internal static class Samples
{
    public static SchemaAndValue AllTypes { get; } = Struct("shop.Order",
        ("tiny", new(Schema.Int8, -128)),
        ("small", new(Schema.Int16, 300)),
        ("id", new(Schema.Int32, 7)),
        ("big", new(Schema.Int64, long.MinValue)),
        ("ratio", new(Schema.Float32, 0.1f)),
        ("rate", new(Schema.Float64, 1e-7)),
        ("paid", new(Schema.Boolean, true)),
        ("text", new(Schema.String, "Köln \"😀\"\n")),
        ("raw", new(Schema.Bytes, new byte[] { 0, 255 })),
        ("price", new(Schema.Decimal(18, precision: 36), BigDecimal.Parse("-123456789012345678.123456789012345678"))),
        ("day", new(Schema.Date, new DateOnly(2024, 3, 1))),
        ("time", new(Schema.Time, JavaDate.Time(3_723_004))),
        ("at", new(Schema.Timestamp, JavaDate.Timestamp(-1))),
        ("note", new(Schema.String.Optional(), Value.Null)),
        ("tags", new(Schema.Array(Schema.String), Value.FromArray("a", "b"))),
        ("counts", new(Schema.Map(Schema.String, Schema.Int64), Value.FromMap(new KeyValuePair<Value, Value>("a", 1)))),
        ("names", new(Schema.Map(Schema.Int32, Schema.String), Value.FromMap(new KeyValuePair<Value, Value>(1, "a")))),
        ("from", Struct("shop.Address", ("city", new(Schema.String, "Oslo")))),
        ("to", Struct("shop.Address", ("city", new(Schema.String, "Bern")))));

    public static SchemaAndValue NullWithDefault { get; } = Struct("Row", ("status", new(Schema.String.Optional() with { Default = "new" }, Value.Null)));

    public static SchemaAndValue Struct(string? name, params (string Name, SchemaAndValue Data)[] fields)
    {
        var schema = Schema.Struct(name, fields.Select(field => new SchemaField(field.Name, field.Data.Schema!)));
        return new(schema, schema.NewStruct([.. fields.Select(field => field.Data.Value)]));
    }

    /// <summary>Parses configs that are written as name=value.</summary>
    public static Config Config(params string[] configs) =>
        new(configs.Select(config => config.Split('=', 2)).Select(parts => KeyValuePair.Create(parts[0], parts[1])));
}
