namespace Platform.Api.Tests.SchemaRegistry.Compatibility;

/// <summary>Subjects whose compatibilityPolicy is LOGICAL.</summary>
public sealed class LogicalPolicyHttpTests(ApiFixture api) : IClassFixture<ApiFixture>
{
    private Task<(int Status, JsonElement Body)> ConfigureAsync(string subject, string settings) =>
        api.Registry.CallAsync(HttpMethod.Put, $"/config/{subject}", settings);

    private Task<(int Status, JsonElement Body)> SendAsync(string path, string type, string schema) => api.Registry.CallAsync(
        HttpMethod.Post, path, $$"""{"schemaType":"{{type}}","schema":{{JsonSerializer.Serialize(schema)}} }""");

    private static string Message((int Status, JsonElement Body) refused) => refused.Body.GetProperty("message").GetString()!;

    [Theory]
    [InlineData("AVRO", """{"type":"record","name":"R","fields":[{"name":"a","type":"int"},{"name":"b","type":"int"}]}""",
        """{"type":"record","name":"R","fields":[{"name":"a","type":"int"}]}""",
        """{"type":"record","name":"R","fields":[{"name":"a","type":"long"},{"name":"b","type":"int"},{"name":"c","type":["null","int"],"default":null}]}""")]
    [InlineData("JSON", """{"type":"object","properties":{"a":{"type":"string"},"b":{"type":"string"}}}""",
        """{"type":"object","properties":{"a":{"type":"string"}}}""",
        """{"type":"object","properties":{"a":{"type":"string"},"b":{"type":"string"},"c":{"type":"string"}}}""")]
    [InlineData("PROTOBUF", """syntax = "proto3"; message R { int32 a = 1; int32 b = 2; }""", """syntax = "proto3"; message R { int32 a = 1; }""",
        """syntax = "proto3"; message R { int64 a = 1; int32 b = 2; optional int32 c = 3; }""")]
    public async Task A_schema_is_registered_when_tables_can_go_on_with_it(string type, string first, string shorter, string longer)
    {
        var subject = "tables-" + type;
        await ConfigureAsync(subject, """{"compatibilityPolicy":"LOGICAL"}""");
        await SendAsync($"/subjects/{subject}/versions", type, first);

        var refused = await SendAsync($"/subjects/{subject}/versions", type, shorter);
        var tried = await SendAsync($"/compatibility/subjects/{subject}/versions/latest?verbose=true", type, shorter);
        var dry = await SendAsync($"/subjects/{subject}/versions?dry_run=true", type, shorter);
        var taken = await SendAsync($"/subjects/{subject}/versions", type, longer);

        Assert.Equal((409, 409, 200), (refused.Status, dry.Status, taken.Status));
        Assert.Contains("{errorType:\"FIELD_DELETED\", category:[\"ICEBERG_V2\"], description:\"The new schema lacks the column 'b' "
            + "of the old schema\", additionalInfo:\"b\"}", Message(refused), StringComparison.Ordinal);
        var reason = Assert.Single(tried.Body.GetProperty("reasons").EnumerateArray().ToList());
        Assert.Equal(("FIELD_DELETED", "b", 1, "BACKWARD"), (reason.GetProperty("errorType").GetString(),
            reason.GetProperty("pointer").GetString(), reason.GetProperty("version").GetInt32(), reason.GetProperty("direction").GetString()));
    }

    [Theory]
    [InlineData("AVRO", """{"type":"record","name":"R","fields":[]}""")]
    [InlineData("JSON", """{"type":"object"}""")]
    [InlineData("PROTOBUF", "message R { }")]
    public async Task The_first_version_too_is_something_that_tables_can_hold(string type, string schema)
    {
        var subject = "first-" + type;
        await ConfigureAsync(subject, """{"compatibilityPolicy":"LOGICAL"}""");

        var refused = await SendAsync($"/subjects/{subject}/versions", type, schema);
        var tried = await SendAsync($"/compatibility/subjects/{subject}/versions/latest", type, schema);

        Assert.Equal(409, refused.Status);
        Assert.Contains("EMPTY_STRUCT", refused.Body.Text(), StringComparison.Ordinal);
        Assert.False(tried.Body.GetProperty("is_compatible").GetBoolean());
    }

    [Fact]
    public async Task The_checks_of_the_language_go_on_beside_those_of_tables()
    {
        await ConfigureAsync("both", """{"compatibilityPolicy":"LOGICAL"}""");
        await SendAsync("/subjects/both/versions", "AVRO", """{"type":"record","name":"R","fields":[{"name":"a","type":"int"}]}""");

        var refused = await SendAsync("/subjects/both/versions", "AVRO",
            """{"type":"record","name":"R","fields":[{"name":"a","type":"int"},{"name":"b","type":"int"}]}""");

        Assert.Contains("READER_FIELD_MISSING_DEFAULT_VALUE", refused.Body.Text(), StringComparison.Ordinal);
        Assert.Contains("{errorType:\"REQUIRED_FIELD_ADDED\", category:[\"FLINK\", \"ICEBERG_V2\"]", Message(refused), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("FORWARD")]
    [InlineData("FORWARD_TRANSITIVE")]
    [InlineData("NONE")]
    public async Task The_policy_does_not_go_with_levels_that_do_not_ask_new_schemas_to_read_old_data(string level)
    {
        var subject = "level-" + level;
        var together = await ConfigureAsync(subject, $$"""{"compatibility":"{{level}}","compatibilityPolicy":"LOGICAL"}""");
        var levelFirst = new[]
        {
            await ConfigureAsync(subject, $$"""{"compatibility":"{{level}}"}"""),
            await ConfigureAsync(subject, """{"compatibilityPolicy":"LOGICAL"}"""),
        };
        await ConfigureAsync(subject, """{"compatibility":"FULL"}""");
        var policyFirst = new[]
        {
            await ConfigureAsync(subject, """{"compatibilityPolicy":"LOGICAL"}"""),
            await ConfigureAsync(subject, $$"""{"compatibility":"{{level}}"}"""),
        };

        Assert.Equal(42203, together.ErrorCode());
        Assert.Contains($"LOGICAL cannot be combined with the compatibilityLevel {level}", together.Body.Text(), StringComparison.Ordinal);
        Assert.Equal((200, 42203), (levelFirst[0].Status, levelFirst[1].ErrorCode()));
        Assert.Equal((200, 42203), (policyFirst[0].Status, policyFirst[1].ErrorCode()));
    }

    [Fact]
    public async Task A_subject_whose_level_is_at_odds_with_a_policy_from_further_out_takes_no_schema_and_says_why()
    {
        const string schema = """{"type":"record","name":"R","fields":[{"name":"a","type":"int"}]}""";
        await ConfigureAsync("inherits", """{"compatibility":"FORWARD"}""");
        await api.Registry.CallAsync(HttpMethod.Put, "/config", """{"compatibilityPolicy":"LOGICAL"}""");

        var refused = await SendAsync("/subjects/inherits/versions", "AVRO", schema);
        var dry = await SendAsync("/subjects/inherits/versions?dry_run=true", "AVRO", schema);
        var tried = await SendAsync("/compatibility/subjects/inherits/versions?verbose=true", "AVRO", schema);
        await api.Registry.CallAsync(HttpMethod.Put, "/config", """{"compatibilityPolicy":null}""");
        var taken = await SendAsync("/subjects/inherits/versions", "AVRO", schema);

        Assert.Equal((409, 409, 200), (refused.Status, dry.Status, taken.Status));
        Assert.Contains("LOGICAL cannot be combined with the compatibilityLevel FORWARD", Message(refused), StringComparison.Ordinal);
        Assert.Equal("POLICY_CONFLICTS_WITH_LEVEL", tried.Body.GetProperty("reasons")[0].GetProperty("errorType").GetString());
    }

    [Fact]
    public async Task Where_nothing_is_compared_tables_must_still_be_able_to_hold_a_schema()
    {
        await ConfigureAsync("free", """{"compatibility":"NONE"}""");
        await api.Registry.CallAsync(HttpMethod.Put, "/config", """{"compatibilityPolicy":"LOGICAL"}""");

        var first = await SendAsync("/subjects/free/versions", "AVRO", """{"type":"record","name":"R","fields":[{"name":"a","type":"int"}]}""");
        var other = await SendAsync("/subjects/free/versions", "AVRO", """{"type":"record","name":"R","fields":[{"name":"b","type":"int"}]}""");
        var empty = await SendAsync("/subjects/free/versions", "AVRO", """{"type":"record","name":"R","fields":[]}""");
        await api.Registry.CallAsync(HttpMethod.Put, "/config", """{"compatibilityPolicy":null}""");

        Assert.Equal((200, 200, 409), (first.Status, other.Status, empty.Status));
    }

    [Fact]
    public async Task Tables_keep_the_rows_of_versions_that_were_deleted_softly()
    {
        static string Record(string type, string more = "") =>
            $$"""{"type":"record","name":"R","fields":[{"name":"a","type":"{{type}}"}{{more}}]}""";
        await ConfigureAsync("deleted", """{"compatibilityPolicy":"LOGICAL"}""");
        await SendAsync("/subjects/deleted/versions", "AVRO", Record("int"));
        await SendAsync("/subjects/deleted/versions", "AVRO", Record("long"));
        await api.Registry.CallAsync(HttpMethod.Delete, "/subjects/deleted/versions/2");
        var narrow = Record("int", """,{"name":"b","type":["null","int"],"default":null}""");

        var underLogical = await SendAsync("/subjects/deleted/versions", "AVRO", narrow);
        await ConfigureAsync("deleted", """{"compatibilityPolicy":"STRICT"}""");
        var underStrict = await SendAsync("/subjects/deleted/versions", "AVRO", narrow);

        Assert.Equal((409, 200), (underLogical.Status, underStrict.Status));
    }
}
