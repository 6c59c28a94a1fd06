namespace Platform.Api.Tests.Hosting;

/// <summary>The OpenAPI documents: one of everything, one of each surface, each in two versions.</summary>
public sealed class OpenApiTests(ApiFixture api) : IClassFixture<ApiFixture>
{
    // A request waits a second for the cluster id, because this fixture has no cluster. The tests of one class run one at a time.
    private static readonly Dictionary<string, JsonElement> Downloaded = [];

    [Theory]
    [InlineData("v1", "3.1", "/subjects", "/v3/clusters", "/topics")]
    [InlineData("registry", "3.1", "/subjects", null, null)]
    [InlineData("rest-v3", "3.1", null, "/v3/clusters", null)]
    [InlineData("rest-v2", "3.1", null, null, "/topics")]
    [InlineData("v1-3.0", "3.0", "/subjects", "/v3/clusters", "/topics")]
    [InlineData("registry-3.0", "3.0", "/subjects", null, null)]
    [InlineData("rest-v3-3.0", "3.0", null, "/v3/clusters", null)]
    [InlineData("rest-v2-3.0", "3.0", null, null, "/topics")]
    public async Task Every_surface_has_a_document(string name, string version, params string?[] paths)
    {
        var document = await DocumentAsync(name);

        Assert.StartsWith(version, document.GetProperty("openapi").GetString(), StringComparison.Ordinal);
        string[] all = ["/subjects", "/v3/clusters", "/topics"];
        foreach (var path in all)
            Assert.Equal(paths.Contains(path), document.GetProperty("paths").TryGetProperty(path, out _));
    }

    [Fact]
    public async Task Every_operation_has_an_id_of_its_own_a_summary_and_an_error_body()
    {
        var ids = new HashSet<string>();
        foreach (var (path, operation) in Operations(await DocumentAsync("v1")))
        {
            Assert.True(operation.TryGetProperty("operationId", out var id), path);
            Assert.True(ids.Add(id.GetString()!), $"{id} is there twice");
            Assert.True(operation.TryGetProperty("summary", out _), $"{id} has no summary");
            if (path.StartsWith("/health", StringComparison.Ordinal) || path is "/" or "/metrics")
                continue;
            Assert.True(operation.GetProperty("responses").TryGetProperty("404", out var refused), $"{id} cannot fail");
            var error = refused.GetProperty("content").EnumerateObject().First().Value;
            Assert.EndsWith("/ErrorResponse", error.GetProperty("schema").GetProperty("$ref").GetString(), StringComparison.Ordinal);
            Assert.True(error.TryGetProperty("example", out _), $"{id} has no example of an error");
        }
        Assert.True(ids.Count > 120, $"{ids.Count} operations");
    }

    [Theory]
    [InlineData("listKafkaClusters getKafkaCluster getKafkaAcls createKafkaAcls deleteKafkaAcls batchCreateKafkaAcls")]
    [InlineData("listKafkaTopics createKafkaTopic getKafkaTopic updatePartitionCountKafkaTopic deleteKafkaTopic")]
    [InlineData("listKafkaTopicConfigs updateKafkaTopicConfigBatch getKafkaTopicConfig updateKafkaTopicConfig deleteKafkaTopicConfig")]
    [InlineData("listKafkaConsumerGroups getKafkaConsumerGroup listKafkaConsumers getKafkaConsumer listKafkaConsumerAssignment")]
    [InlineData("getKafkaConsumerGroupLagSummary listKafkaConsumerLags getKafkaConsumerLag listKafkaPartitions getKafkaPartition")]
    [InlineData("produceRecord produceRecordsBatch register lookUpSchemaUnderSubject getSchemaByVersion getSchemaOnly listVersions")]
    [InlineData("listExporters registerExporter getExporterInfoByName updateExporterInfo deleteExporter getExporterStatusByName")]
    [InlineData("getExporterConfigByName updateExporterConfigByName pauseExporterByName resumeExporterByName resetExporterByName")]
    [InlineData("list deleteSubject deleteSchemaVersion getReferencedBy getSchemaTypes testCompatibilityBySubjectName getClusterId")]
    public async Task Operations_have_the_ids_that_generated_clients_of_the_reference_know(string expected)
    {
        var ids = Operations(await DocumentAsync("v1")).Select(one => one.Operation.GetProperty("operationId").GetString());

        Assert.Empty(expected.Split(' ').Except(ids));
    }

    [Theory]
    [InlineData("listKafkaTopics", "page_size page_token prefix")]
    [InlineData("listKafkaConsumerGroups", "page_size page_token prefix state")]
    [InlineData("listKafkaDeletedTopics", "page_size page_token topic_name")]
    [InlineData("listKafkaBrokers", "page_size page_token")]
    [InlineData("produceRecord", "Idempotency-Key")]
    [InlineData("produceToTopicV2", "Idempotency-Key")]
    [InlineData("register", "If-Match")]
    [InlineData("consumeRecords", "Last-Event-ID")]
    [InlineData("streamChanges", "Last-Event-ID")]
    public async Task Parameters_that_many_operations_share_are_described_too(string id, string expected)
    {
        var (_, operation) = Operations(await DocumentAsync("v1"))
            .Single(one => one.Operation.GetProperty("operationId").GetString() == id);

        Assert.Empty(expected.Split(' ').Except(
            operation.GetProperty("parameters").EnumerateArray().Select(one => one.GetProperty("name").GetString())));
    }

    [Fact]
    public async Task A_body_that_may_be_left_out_is_described_as_such()
    {
        var (_, operation) = Operations(await DocumentAsync("v1"))
            .Single(one => one.Operation.GetProperty("operationId").GetString() == "commitOffsetsV2");

        Assert.False(operation.GetProperty("requestBody").TryGetProperty("required", out var required) && required.GetBoolean());
    }

    [Fact]
    public async Task No_parameter_is_described_twice()
    {
        var twice = from one in Operations(await DocumentAsync("v1"))
                    where one.Operation.TryGetProperty("parameters", out _)
                    from parameter in one.Operation.GetProperty("parameters").EnumerateArray()
                    group parameter by (one.Operation.GetProperty("operationId").GetString(), parameter.GetProperty("name").GetString()) into same
                    where same.Count() > 1
                    select same.Key;

        Assert.Empty(twice);
    }

    [Fact]
    public async Task Every_error_that_an_operation_may_answer_has_an_example_with_its_code()
    {
        string[] ofAll = ["400", "401", "403", "404", "406", "409", "422", "429", "500", "503"];
        string[] ofBodies = [.. ofAll, "413", "415"];
        foreach (var (_, operation) in Operations(await DocumentAsync("rest-v3")))
        {
            var errors = operation.GetProperty("responses").EnumerateObject().Where(answer => answer.Name[0] is '4' or '5').ToList();

            Assert.Equal((operation.TryGetProperty("requestBody", out _) ? ofBodies : ofAll).Order(), errors.Select(error => error.Name).Order());
            Assert.All(errors, error => Assert.StartsWith(error.Name, CodeOfExample(error.Value), StringComparison.Ordinal));
        }
    }

    [Fact]
    public async Task Every_type_says_what_it_is()
    {
        var types = (await DocumentAsync("v1")).GetProperty("components").GetProperty("schemas").EnumerateObject();

        Assert.Empty(types.Where(type => !type.Value.TryGetProperty("description", out _)).Select(type => type.Name));
    }

    [Fact]
    public async Task Ways_to_authenticate_are_described()
    {
        var schemes = (await DocumentAsync("v1")).GetProperty("components").GetProperty("securitySchemes");

        Assert.Equal(["basic", "bearer"], schemes.EnumerateObject().Select(scheme => scheme.Value.GetProperty("scheme").GetString()));
    }

    [Theory]
    [InlineData("registry", "RegisterSchemaRequest", "schemaType")]
    [InlineData("rest-v2", "CreateConsumerRequest", "auto.offset.reset")]
    [InlineData("rest-v2", "CreateConsumerResponse", "base_uri")]
    [InlineData("rest-v3", "KafkaTopicResource", "topic_name")]
    public async Task Members_have_the_names_by_which_they_are_served(string document, string shape, string member)
    {
        var schemas = (await DocumentAsync(document)).GetProperty("components").GetProperty("schemas");

        Assert.True(schemas.GetProperty(shape).GetProperty("properties").TryGetProperty(member, out _));
    }

    private static string CodeOfExample(JsonElement answer) => answer.GetProperty("content").EnumerateObject().First().Value
        .GetProperty("example").GetProperty("error_code").GetRawText();

    private static IEnumerable<(string Path, JsonElement Operation)> Operations(JsonElement document) =>
        from path in document.GetProperty("paths").EnumerateObject()
        from operation in path.Value.EnumerateObject()
        where operation.Name is "get" or "put" or "post" or "delete" or "patch"
        select (path.Name, operation.Value);

    private async Task<JsonElement> DocumentAsync(string name)
    {
        if (Downloaded.TryGetValue(name, out var known))
            return known;
        var (status, body) = await api.Rest.CallAsync(HttpMethod.Get, $"/openapi/{name}.json");
        Assert.Equal(200, status);
        Downloaded[name] = body;
        return body;
    }
}
