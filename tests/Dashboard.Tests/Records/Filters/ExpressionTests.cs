using Platform.Dashboard.Records;
using Platform.Dashboard.Records.Decoding;
using Platform.Dashboard.Records.Filters.Expressions;
using Platform.Dashboard.Records.Views;
using Platform.Protocol.Records;

namespace Platform.Dashboard.Tests.Records.Filters;

/// <summary>The language of filters, by example.</summary>
public sealed class ExpressionTests
{
    private const string Order = """
        {"order": {"id": 9007199254740993, "total": 12.50, "paid": true, "note": null, "customer": "Ada",
         "items": [{"sku": "A-1", "price": 10}, {"sku": "B-2", "price": 2.5}], "strange name": 1}, "id64": "9007199254740993"}
        """;

    [Theory]
    [InlineData("value.order.customer == \"Ada\"")]
    [InlineData("value.order.customer = 'Ada'")]
    [InlineData("value.order.total > 12.4 and value.order.total <= 12.5")]
    [InlineData("value.order.total == 12.500")]
    [InlineData("value.order.items[0].price == 1e1")]
    [InlineData("value.order[\"strange name\"] == 1")]
    [InlineData("value.order.paid")]
    [InlineData("not value.order.paid or value.order.paid == true")]
    [InlineData("value.order.note == null and value.order.missing == null")]
    [InlineData("value.order.note exists and not value.order.missing exists")]
    [InlineData("exists value.order.note && !exists(value.order.missing)")]
    [InlineData("value.order.missing != 5")]
    [InlineData("value contains \"B-2\"")]
    [InlineData("value.order.items contains \"B-2\"")]
    [InlineData("value.order.customer startsWith 'A' and value.order.customer endsWith \"a\"")]
    [InlineData("value.order.customer matches \"^[A-Z]da$\"")]
    [InlineData("key == \"order-1\" and key startsWith \"order\"")]
    [InlineData("headers[\"source\"] == \"shop\" and headers.source contains \"ho\"")]
    [InlineData("headers[\"source\"] exists and not headers[\"other\"] exists")]
    [InlineData("partition == 3 and offset >= 42 and size > 100")]
    [InlineData("timestamp >= \"2026-01-31T08:00:00Z\" and timestamp < \"2026-01-31T09:01:00+01:00\"")]
    [InlineData("timestamp == 1769846400000")]
    [InlineData("(partition == 1 or partition == 3) and (offset == 42)")]
    public void It_finds(string expression) => Assert.True(Matches(expression), expression);

    [Theory]
    [InlineData("value.order.customer == \"ada\"")]
    [InlineData("value.order.total == \"much\"")]
    [InlineData("value.order.missing > 5")]
    [InlineData("value.order.items == 5")]
    [InlineData("value.order.note exists and partition == 4")]
    [InlineData("value.order.items[7].price == 10")]
    [InlineData("value.order.customer != \"Ada\"")]
    public void It_does_not_find(string expression) => Assert.False(Matches(expression), expression);

    [Fact]
    public void Numbers_beyond_what_a_double_holds_are_told_apart()
    {
        Assert.True(Matches("value.order.id == 9007199254740993"));
        Assert.False(Matches("value.order.id == 9007199254740992"));
        Assert.True(Matches("value.order.id > 9007199254740992.5"));
        Assert.True(Matches("0.1 == 0.1000 and 18446744073709551615 > 18446744073709551614"));
    }

    [Fact]
    public void Numbers_that_Protobuf_writes_as_text_are_compared_as_numbers()
    {
        Assert.True(Matches("value.id64 == 9007199254740993"));
        Assert.False(Matches("value.id64 == 9007199254740992"));
        Assert.True(Matches("value.id64 > 100"));
    }

    [Fact]
    public void A_star_stands_for_every_element_of_which_one_must_fit()
    {
        Assert.True(Matches("value.order.items[*].sku == \"B-2\""));
        Assert.True(Matches("value.order.items[*].price < 3"));
        Assert.False(Matches("value.order.items[*].price > 10"));
        Assert.False(Matches("value.order.items[*].sku != \"B-2\""));
    }

    [Theory]
    [InlineData("", 0, "expected a field")]
    [InlineData("value.order.total >", 19, "expected a field (key, value, headers[\"name\"], partition, offset, timestamp or size), a number")]
    [InlineData("value.name == John", 14, "not John")]
    [InlineData("offset", 6, "expected ==, !=")]
    [InlineData("offset == 1 partition == 2", 12, "expected 'and', 'or' or the end of the expression, not partition")]
    [InlineData("(offset == 1", 0, "this parenthesis is not closed")]
    [InlineData("value.name == \"John", 14, "has no closing \"")]
    [InlineData("value.name == \"a\\d\"", 16, "write \\\\ for a backslash")]
    [InlineData("value..name", 6, "expected a field name")]
    [InlineData("value.items[x]", 12, "expected an index")]
    [InlineData("headers == 1", 7, "headers[\"source\"]")]
    [InlineData("headers[\"a\"].b == 1", 12, "a header value is a string")]
    [InlineData("value matches \"(\"", 14, "invalid regular expression")]
    [InlineData("value matches \"(a)\\\\1\"", 14, "unsupported lookarounds or backreferences")]
    [InlineData("value matches value", 14, "a quoted regular expression")]
    [InlineData("timestamp > \"yesterday\"", 12, "expected a timestamp such as")]
    [InlineData("1 == value.items[*]", 5, "only allowed on the left")]
    [InlineData("System.IO.File == 1", 0, "expected a field")]
    [InlineData("offset == 1 ☠", 12, "not ☠")]
    [InlineData("offset == 1 💥", 12, "not 💥")]
    [InlineData("offset == 1 \u202e", 12, "not U+202E")]
    public void An_error_says_where_and_what_was_expected(string expression, int position, string message)
    {
        var error = Assert.Throws<InputException>(() => ExpressionParser.Parse(expression));

        Assert.Contains(message, error.Message, StringComparison.Ordinal);
        Assert.Equal(position, error.Position);
    }

    [Fact]
    public void Its_size_is_limited()
    {
        Assert.Contains("at most 30 levels deep", Refused(new string('(', 100_000)[..3_000]), StringComparison.Ordinal);
        Assert.Contains("at most 30 levels deep", Refused(string.Concat(Enumerable.Repeat("not ", 900))), StringComparison.Ordinal);
        Assert.Contains("limit of 200 conditions", Refused(string.Join(" or ", Enumerable.Repeat("offset==1", 250))), StringComparison.Ordinal);
        Assert.Contains("limit of 4000 characters", Refused(new string(' ', 5_000)), StringComparison.Ordinal);
        Assert.Contains("limit of 32 segments", Refused("value" + string.Concat(Enumerable.Repeat(".a", 40))), StringComparison.Ordinal);
    }

    [Theory, InlineData(1), InlineData(2), InlineData(3), InlineData(4), InlineData(5)]
    public void Whatever_is_typed_is_read_or_refused_at_a_place_within_it(int seed)
    {
        var random = new Random(seed);
        string[] parts =
        [
            "value", "key", "headers", ".a", "[0]", "[*]", "(", ")", "\"", "'x'", "and", "or", "not", "==", "<", "matches", "exists",
            "1", "-", "1e9", " ", "\\", "💥", "\u202e", "\0",
        ];
        for (var round = 0; round < 3_000; round++)
        {
            var text = string.Concat(Enumerable.Range(0, random.Next(1, 15)).Select(_ => parts[random.Next(parts.Length)] + (random.Next(3) == 0 ? " " : "")));
            try
            {
                Matches(text);
            }
            catch (InputException error)
            {
                Assert.InRange(error.Position, 0, text.Length);
            }
        }
    }

    [Theory, InlineData(1), InlineData(2), InlineData(3), InlineData(4), InlineData(5)]
    public void And_or_and_not_mean_what_logic_says(int seed)
    {
        var random = new Random(seed);
        for (var round = 0; round < 500; round++)
        {
            var (text, expected) = RandomLogic(random, depth: 5);
            Assert.True(expected == Matches(text), text);
        }
    }

    // The tree is written with no more brackets than are needed for "not", "and", "or" in this order.
    private static (string Text, bool Value) RandomLogic(Random random, int depth)
    {
        if (depth == 0 || random.Next(4) == 0)
            return random.Next(2) == 0 ? ("offset == 42", true) : ("offset == 7", false);
        var (left, leftValue) = RandomLogic(random, depth - 1);
        if (random.Next(4) == 0)
            return ($"not ({left})", !leftValue);
        var (right, rightValue) = RandomLogic(random, depth - 1);
        return random.Next(2) == 0 ? ($"({left}) and ({right})", leftValue && rightValue) : ($"({left} or {right})", leftValue || rightValue);
    }

    private static string Refused(string expression) => Assert.Throws<InputException>(() => ExpressionParser.Parse(expression)).Message;

    private static bool Matches(string expression)
    {
        using var builder = new RecordBatchBuilder { BaseOffset = 42 };
        builder.Append(1_769_846_400_000, Encoding.UTF8.GetBytes("order-1"), Encoding.UTF8.GetBytes(Order), [new RecordHeader("source", "shop"u8.ToArray())]);
        using var records = RecordBatch.Parse(builder.Build()).Records(int.MaxValue);
        Assert.True(records.MoveNext());
        using var view = new RecordView("orders", new RecordDecoder(null), default, []);
        view.MoveTo(3, records.Current, TransactionMark.None);
        return ExpressionParser.Parse(expression).Matches(view);
    }
}
