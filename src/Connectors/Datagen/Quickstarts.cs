namespace Platform.Connectors.Datagen;

/// <summary>The built-in schemas. They have the field names and types of Confluent's quickstarts, so that tutorials work unchanged.</summary>
internal static class Quickstarts
{
    private const long FirstMillisecond = 1_700_000_000_000;
    private const long LastMillisecond = 1_730_000_000_000;

    private static readonly string UserId = Matching("User_[1-9]");

    public static SortedDictionary<string, (string Schema, string KeyField)> All { get; } = new(StringComparer.OrdinalIgnoreCase)
    {
        ["users"] = (Record("users", ("registertime", Between("long", FirstMillisecond, LastMillisecond)), ("userid", UserId),
            ("regionid", Matching("Region_[1-9]")), ("gender", Matching("MALE|FEMALE|OTHER"))), "userid"),
        ["pageviews"] = (Record("pageviews", ("viewtime", Counting("long", 1, step: 10)), ("userid", UserId),
            ("pageid", Matching("Page_[1-9][0-9]"))), "viewtime"),
        ["orders"] = (Record("orders", ("ordertime", Between("long", FirstMillisecond, LastMillisecond)), ("orderid", Counting("int", 0)),
            ("itemid", Matching("Item_[1-9][0-9]{0,2}")), ("orderunits", Between("double", 1, 10)),
            ("address", Record("address", ("city", Matching("City_[1-9][0-9]?")), ("state", Matching("State_[1-9][0-9]?")),
                ("zipcode", Between("long", 10_000, 100_000))))), "orderid"),
        ["ratings"] = (Record("ratings", ("rating_id", Counting("long", 1)), ("user_id", Between("int", 0, 20)), ("stars", Between("int", 1, 5)),
            ("route_id", Between("int", 1, 10_000)), ("rating_time", Counting("long", FirstMillisecond, step: 10)),
            ("channel", Matching("ios|iOS-test|android|web")), ("message", Matching("(friendly|slow|helpful|noisy) (crew|boarding|service)"))), "rating_id"),
        ["stock_trades"] = (Record("StockTrade", ("side", Matching("BUY|SELL")), ("quantity", Between("int", 1, 5000)),
            ("symbol", Matching("Z(BZX|JZZT|TEST|VV|VZZT|WZZT|XZZT)")), ("price", Between("int", 5, 1000)), ("account", Matching("ABC123|LMN456|XYZ789")),
            ("userid", UserId)), "symbol"),
        ["inventory"] = (Record("inventory", ("id", Counting("long", 0)), ("quantity", Counting("long", 0)), ("productid", Counting("long", 0))), "id"),
        ["product"] = (Record("product", ("id", Counting("long", 0)), ("name", Matching("Product_[1-9][0-9]{2}")),
            ("description", Matching("(Small|Medium|Large) (red|green|blue) item")), ("price", Between("double", 1, 100))), "id"),
        ["purchases"] = (Record("purchase", ("id", Counting("long", 0)), ("item_type", Matching("book|lamp|mug|pen|shirt")),
            ("quantity", Between("long", 1, 10)),
            ("price_per_unit", """{"type":"bytes","logicalType":"decimal","precision":4,"scale":2,"arg.properties":{"range":{"min":1,"max":50}}}""")), "id"),
        ["transactions"] = (Record("transactions", ("transaction_id", Counting("long", 1)), ("card_id", Between("long", 1, 25)), ("user_id", UserId),
            ("purchase_id", Counting("long", 0)), ("store_id", Between("int", 1, 8))), "transaction_id"),
        ["credit_cards"] = (Record("credit_cards", ("card_id", Counting("long", 1)), ("card_number", Matching("0000(-[0-9]{4}){3}")),
            ("cvv", Matching("[0-9]{3}")),
            ("expiration_date", Matching("(0[1-9]|1[0-2])/3[0-9]"))), "card_id"),
        ["clickstream"] = (Record("clickstream", ("ip", Matching("192[.]0[.]2[.][1-9][0-9]?")), ("userid", Between("int", 1, 40)),
            ("remote_user", Matching("-")),
            ("time", Counting("string", 1, step: 10)), ("_time", Counting("long", 1, step: 10)),
            ("request", Matching("GET /(index|login|search|cart)[.]html HTTP/1[.]1")), ("status", Matching("200|302|404|405|406|407")),
            ("bytes", Matching("[1-9][0-9]{2,3}")), ("referrer", Matching("-")), ("agent", Matching("Mozilla/5[.]0 [(](Linux|Windows|Macintosh)[)]"))), "ip"),
    };

    private static string Record(string name, params (string Name, string Type)[] fields)
    {
        var members = fields.Select(field => $$"""{"name":"{{field.Name}}","type":{{field.Type}}}""");
        return $$"""{"type":"record","name":"{{name}}","namespace":"ksql","fields":[{{string.Join(',', members)}}]}""";
    }

    private static string Generated(string type, string properties) => $$"""{"type":"{{type}}","arg.properties":{ {{properties}} } }""";

    private static string Matching(string regex) => Generated("string", $"\"regex\":\"{regex}\"");

    private static string Between(string type, long min, long max) => Generated(type, $"\"range\":{{\"min\":{min},\"max\":{max}}}");

    private static string Counting(string type, long start, int step = 1) => Generated(type, $"\"iteration\":{{\"start\":{start},\"step\":{step}}}");
}
