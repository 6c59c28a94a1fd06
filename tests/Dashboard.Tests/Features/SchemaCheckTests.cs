using Platform.Dashboard.Features.Schemas;
using Platform.Serialization.Registry;

namespace Platform.Dashboard.Tests.Features;

public sealed class SchemaCheckTests
{
    [Fact]
    public void Answers_of_other_registries_are_read_too()
    {
        var check = SchemaCheck.From(new CompatibilityResult(IsCompatible: false,
        [
            "{errorType:'READER_FIELD_MISSING_DEFAULT_VALUE', description:'The field 'vat' at path '/fields/1' in the new schema has no default value"
                + " and is missing in the old schema', additionalInfo:'vat'}",
            """{errorType:"FIELD_KIND_CHANGED", description:"The type of a field at path '#/Order/2' in the new schema does not match the old schema"}""",
            "{oldSchemaVersion: 7}",
            "{oldSchema: '{\"type\":\"record\"}'}",
            "{validateFields: 'false', compatibility: 'BACKWARD'}",
        ], Reasons: null));

        Assert.Equal(7, check.Against);
        Assert.Equal(["/fields/1", "#/Order/2"], check.Problems.Select(problem => problem.Where));
        Assert.Equal("Give the field 'vat' a default.", check.Problems[0].Fix);
        Assert.StartsWith("The type of a field", check.Problems[1].What, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/fields/1/type", "lines")]
    [InlineData("/fields/1/type/items/fields/0", "lines › Line › sku")]
    [InlineData("/fields/9", "")]
    [InlineData("#/properties/sku", "")]
    public void Places_are_told_by_their_names(string pointer, string names) => Assert.Equal(names, SchemaPlace.NamesOf(
        """
        {"type":"record","name":"Order","fields":[{"name":"id","type":"string"},{"name":"lines","type":{"type":"array",
        "items":{"type":"record","name":"Line","fields":[{"name":"sku","type":"string"}]}}}]}
        """, pointer));

    [Theory]
    [InlineData("Schemas differ.", "Schemas differ.")]
    [InlineData(null, "The registry reports that the schema is incompatible but gives no reason.")]
    public void What_is_in_no_known_form_is_shown_as_it_is(string? message, string shown) => Assert.Equal(
        shown, SchemaCheck.From(new CompatibilityResult(IsCompatible: false, message is null ? null : [message], Reasons: null)).Problems.Single().What);

    [Fact]
    public void A_field_stands_on_a_line_and_keeps_its_letters_and_digits() => Assert.Equal("""
        {
          "type": "record",
          "name": "Order",
          "fields": [
            { "name": "größe", "type": "double", "default": 1.50 },
            {
              "name": "lines",
              "type": {
                "type": "array",
                "items": {
                  "type": "record",
                  "name": "Line",
                  "fields": [
                    { "name": "sku", "type": ["null", "string"] }
                  ]
                }
              }
            }
          ]
        }
        """.ReplaceLineEndings("\n"), SchemaLayout.Of("""
        {"type":"record","name":"Order","fields":[{"name":"gr\u00f6\u00dfe","type":"double","default":1.50},{"name":"lines","type":{"type":"array",
        "items":{"type":"record","name":"Line","fields":[{"name":"sku","type":["null","string"]}]}}}]}
        """));

    [Fact]
    public void Protobuf_keeps_its_own_lines() =>
        Assert.Equal("message Order {\n  int64 id = 1;\n}", SchemaLayout.Of("message Order {\r\n  int64 id = 1;\r\n}\r\n"));
}
