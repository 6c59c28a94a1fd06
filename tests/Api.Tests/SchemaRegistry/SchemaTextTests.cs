using Platform.Api.SchemaRegistry.Registration;
using Platform.Api.SchemaRegistry.Storage;
using Platform.Api.Tests.SchemaRegistry.Storage;
using Platform.Serialization.Avro;
using Platform.Serialization.Json;
using Platform.Serialization.Languages;
using Platform.Serialization.Schemas;

namespace Platform.Api.Tests.SchemaRegistry;

/// <summary>What people write into a schema comes back as they wrote it, whatever the registry makes of it.</summary>
public sealed class SchemaTextTests
{
    private const string Field = """
        {"name":"f","type":{"type":"string","x":1.5},"doc":"e","default":"","aliases":["g"],"confluent:tags":["PII"],"n":{"a":[null,true]}}
        """;

    private static readonly ParseOptions New = new(IsNew: true, Normalize: false);

    [Theory]
    [InlineData("""{"type":"record","name":"R","namespace":"a","doc":"d","fields":[""" + Field
        + """],"confluent:tags":["T"],"big":12345678901234567890,"aliases":["Q","b.P"]}""")]
    [InlineData("""{"type":"enum","name":"E","symbols":["A"],"default":"A","x-y":"é"}""")]
    [InlineData("""{"type":"map","values":{"type":"array","items":"int","java-element":"x"},"k":{}}""")]
    public void Avro_keeps_documentation_aliases_tags_and_attributes(string schema) =>
        Assert.Equal(schema, new AvroLanguage().Read(schema, [], New).Text);

    [Theory]
    [InlineData("""{"type":"number","maximum":9223372036854775807,"multipleOf":0.10,"minimum":0.12345678901234567890,"confluent:tags":["PII"]}""")]
    [InlineData("""{"enum":[1234567890123456789.5,100.00,"é"],"x":{"$comment":"c"}}""")]
    public void JSON_Schema_keeps_numbers_with_all_their_digits(string schema) =>
        Assert.Equal(schema, new JsonSchemaLanguage().Read(schema, [], New).Text);

    [Fact]
    public async Task A_schema_whose_numbers_an_older_release_rounded_is_found_again()
    {
        using var registry = new MemoryRegistry();
        // What was stored for a multipleOf of 0.10.
        var stored = await registry.Writer.RegisterAsync("s", new RegisterSchemaRequest("""{"multipleOf":0.1}""", "JSON"), default, default);

        var found = registry.Registry.LookUp("s", registry.Registry.Parse(
            "s", new RegisterSchemaRequest("""{"multipleOf":0.10}""", "JSON"), normalize: false), Visibility.Live);

        Assert.Equal(stored, found);
    }

    [Theory]
    [InlineData("a.json", "a.json")]
    [InlineData("./a.json", "a.json")]
    [InlineData("a.json", "./a.json")]
    [InlineData("../a.json#", "a.json")]
    [InlineData("/a.json", "a.json")]
    [InlineData("b/../a.json", "a.json")]
    [InlineData("my%20a.json", "my a.json")]
    [InlineData("https://acme.com/a.json", "https://acme.com/a.json")]
    public void A_reference_is_found_however_its_path_is_written(string path, string name)
    {
        var reference = new ResolvedReference(name, new StoredSchema("a", 1, 1, default, "JSON", """{"type":"string"}""", [], Deleted: false, 0));

        var read = new JsonSchemaLanguage().Read($$"""{"properties":{"a":{"$ref":"{{path}}"} } }""", [reference], New);

        Assert.True(read.Model.HasTopLevelField("a"));
    }
}
