using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Platform.Connectors.Links;
using Platform.Serialization.Registry;
using Platform.Tests.Backups;

namespace Platform.Tests.Links;

[Trait("Suite", "Slow")]
public sealed class SchemaConflictTests(ClusterPair clusters) : IClassFixture<ClusterPair>
{
    [Fact]
    public async Task An_id_with_another_schema_is_a_conflict_and_another_notation_is_not()
    {
        const string listing = """
            [{"subject":"orders","version":1,"id":1,"schema":"\"int\""},
             {"subject":"payments","version":1,"id":2,"schema":"\"long\""},
             {"subject":"equal","version":1,"id":3,"schema":"{ \"items\": \"int\", \"type\": \"array\" }"}]
            """;
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        await using var source = builder.Build();
        source.Run(context => context.Response.WriteAsync(listing));
        await source.StartAsync();
        using var target = await clusters.Target.StartRegistryAsync();
        await target.RegisterAsync("orders", Avro("\"string\""));
        await target.RegisterAsync("own", Avro("\"boolean\""));
        await target.RegisterAsync("equal", Avro("""{"type":"array","items":"int"}"""));
        using var schemas = new SchemaSync(
            new(source.Urls.Single()), new($"{clusters.Target.RegistryUrl}"), idGap: 0, "link");

        var result = await schemas.CompareAsync(default);

        Assert.Collection(
            result.Conflicts,
            conflict => Assert.StartsWith("The subject orders is not copied: the id 1", conflict),
            conflict => Assert.StartsWith("The subject payments is not copied: the id 2", conflict));
        Assert.Empty(result.Missing);

        static SchemaDraft Avro(string schema) => new(schema, "AVRO", []);
    }
}
