using Platform.Api.Hosting;

namespace Platform.Api.Tests.EndToEnd;

/// <summary>A registry that tries again soon and has room for few exporters.</summary>
public sealed class ExportingCluster : ClusterFixture
{
    public const int MaxExporters = 8;

    protected override ApiOptions Configure(ApiOptions options) => options with
    {
        Exporters = new ExporterOptions { MaxExporters = MaxExporters, RetryPause = TimeSpan.FromMilliseconds(100) },
    };
}

/// <summary>Exporters between two running registries: what arrives, and every call with its refusals.</summary>
public sealed class ExporterEndToEndTests(ExportingCluster source, ApiFixture destination)
    : IClassFixture<ExportingCluster>, IClassFixture<ApiFixture>
{
    private string Url => destination.Registry.BaseAddress!.ToString();

    private Task<(int Status, JsonElement Body)> Call(string method, string path, string? body = null) =>
        source.Registry.CallAsync(new HttpMethod(method), "/exporters" + path, body);

    private Task<(int Status, JsonElement Body)> CreateAsync(string name, string subjects, string? url = null) =>
        Call("POST", "", $$"""
            {"name":"{{name}}","contextType":"CUSTOM","context":"{{name}}","subjects":["{{subjects}}"],
             "config":{"schema.registry.url":"{{url ?? Url}}","basic.auth.user.info":"me:letmein"} }
            """);

    // As everywhere, only what is paused is removed.
    private async Task RemoveAsync(string name)
    {
        await Call("PUT", $"/{name}/pause");
        await Call("DELETE", $"/{name}");
    }

    private async Task RegisterAsync(string subject, string schema, string references = "[]")
    {
        var registered = await source.Registry.CallAsync(HttpMethod.Post, $"/subjects/{subject}/versions",
            $$"""{"schema":{{JsonSerializer.Serialize(schema)}},"references":{{references}}}""");
        Assert.True(registered.Status == 200, registered.Body.Text());
    }

    private Task RegisterOrderAsync(string name, int version) => RegisterAsync($"{name}-order", $$"""
        {"type":"record","name":"Order","fields":[{"name":"to","type":"Address"},{"name":"f{{version}}","type":"int","default":0}]}
        """, $$"""[{"name":"Address","subject":"{{name}}-address","version":1}]""");

    // Each version with its id and whether it is deleted, as the registry lists them.
    private static async Task<string> VersionsAsync(HttpClient registry, string context, string name)
    {
        var listed = await registry.CallAsync(HttpMethod.Get, $"/schemas?subjectPrefix={context}{name}-&deleted=true");
        return string.Join(' ', listed.Body.EnumerateArray().Select(one => one.GetProperty("subject").GetString()![context.Length..]
            + $"/{one.GetProperty("version")}={one.GetProperty("id")}" + (one.TryGetProperty("deleted", out _) ? "(deleted)" : "")));
    }

    private async Task UntilCopiedAsync(string name)
    {
        var expected = await VersionsAsync(source.Registry, "", name);
        await Eventually.MatchAsync(() => VersionsAsync(destination.Registry, $":.{name}:", name), found => found == expected);
    }

    private Task<string> UntilStatusAsync(string name, string state) => Eventually.MatchAsync(
        async () => (await Call("GET", $"/{name}/status")).Body.GetRawText(),
        status => status.Contains($"\"{state}\"", StringComparison.Ordinal));

    [Fact]
    public async Task Schemas_arrive_with_their_ids_and_further_ones_after_a_pause_and_after_a_restart()
    {
        await RegisterAsync("unrelated", "\"int\"");
        await RegisterAsync("linked-address", """{"type":"record","name":"Address","fields":[]}""");
        foreach (var version in Enumerable.Range(1, 3))
            await RegisterOrderAsync("linked", version);
        await source.Registry.CallAsync(HttpMethod.Delete, "/subjects/linked-order/versions/2");
        await source.Registry.CallAsync(HttpMethod.Put, "/config/linked-order", """{"compatibility":"FORWARD"}""");

        var made = await CreateAsync("linked", "linked-*");
        await UntilCopiedAsync("linked");
        var running = await UntilStatusAsync("linked", "RUNNING");
        var level = await destination.Registry.CallAsync(HttpMethod.Get, "/config/:.linked:linked-order");

        Assert.Equal((200, """{"name":"linked"}"""), (made.Status, made.Body.GetRawText()));
        Assert.Contains("linked-order/2=4(deleted)", await VersionsAsync(destination.Registry, ":.linked:", "linked"), StringComparison.Ordinal);
        Assert.Contains("\"trace\":\"\"", running, StringComparison.Ordinal);
        Assert.Equal("FORWARD", level.Body.GetProperty("compatibilityLevel").GetString());

        await Call("PUT", "/linked/pause");
        await RegisterOrderAsync("linked", 4);
        await UntilStatusAsync("linked", "PAUSED");
        await Call("PUT", "/linked/resume");
        await UntilCopiedAsync("linked");

        // Nobody asks for the exporter after the restart: it goes on by itself.
        await source.RestartApiAsync();
        await RegisterOrderAsync("linked", 5);
        await UntilCopiedAsync("linked");
    }

    [Fact]
    public async Task A_paused_exporter_that_is_reset_repeats_everything_and_changes_nothing()
    {
        await RegisterAsync("again-address", """{"type":"record","name":"Address","fields":[]}""");
        await RegisterOrderAsync("again", 1);
        await CreateAsync("again", "again-*");
        await UntilCopiedAsync("again");

        await Call("PUT", "/again/pause");
        await Call("PUT", "/again/reset");
        var reset = await Call("GET", "/again/status");
        await Call("PUT", "/again/resume");
        var status = await UntilStatusAsync("again", "RUNNING");
        await UntilCopiedAsync("again");

        Assert.Equal(("PAUSED", 0), (reset.Body.GetProperty("state").GetString(), reset.Body.GetProperty("offset").GetInt32()));
        Assert.DoesNotContain("\"offset\":0,", status, StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_goes_wrong_is_told_in_words_and_tried_again()
    {
        await RegisterAsync("lost-address", "\"int\"");
        await CreateAsync("lost", "lost-*", "http://127.0.0.1:1");
        var failing = await UntilStatusAsync("lost", "ERROR");

        var moved = await Call("PUT", "/lost/config", $$"""{"schema.registry.url":"{{Url}}"}""");
        await UntilCopiedAsync("lost");
        var running = await UntilStatusAsync("lost", "RUNNING");

        Assert.Contains("http://127.0.0.1:1 cannot be reached", failing, StringComparison.Ordinal);
        Assert.Equal(200, moved.Status);
        Assert.Contains("\"trace\":\"\"", running, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_context_that_holds_other_subjects_is_not_copied_into()
    {
        await destination.Registry.CallAsync(HttpMethod.Post, "/subjects/:.taken:own/versions", """{"schema":"\"int\""}""");
        await RegisterAsync("taken-address", "\"int\"");
        await CreateAsync("taken", "taken-*");

        var failing = await UntilStatusAsync("taken", "ERROR");

        Assert.Contains("returned 42205", failing, StringComparison.Ordinal);
        Assert.Contains("export into a context without other subjects", failing, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_registry_that_copies_into_a_context_of_its_own_does_not_copy_the_copies()
    {
        await RegisterAsync("own-address", "\"int\"");
        await Call("POST", "", $$"""
            {"name":"own","contextType":"CUSTOM","context":"own","subjects":[":*:own-*"],
             "config":{"schema.registry.url":"{{source.Registry.BaseAddress}}"} }
            """);
        Task UntilThere(string subject) => Eventually.MatchAsync(
            async () => (await source.Registry.CallAsync(HttpMethod.Get, "/subjects?subjectPrefix=:.own:")).Body.GetRawText(),
            subjects => subjects.Contains(subject, StringComparison.Ordinal));
        await UntilThere("own-address");

        // Changes are looked at in their order: when this one has come, the copy of the first was passed over.
        await RegisterAsync("own-later", "\"int\"");
        await UntilThere("own-later");
        var contexts = await source.Registry.CallAsync(HttpMethod.Get, "/contexts?contextPrefix=.own");
        await RemoveAsync("own");

        Assert.Equal("""[".own"]""", contexts.Body.GetRawText());
    }

    [Fact]
    public async Task An_exporter_is_shown_changed_and_removed_and_its_secrets_stay_hidden()
    {
        await Call("POST", "", $$"""{"name":"shown","config":{"schema.registry.url":"{{Url}}","basic.auth.user.info":"me:letmein"} }""");
        await Call("PUT", "/shown/pause");
        var made = await Call("GET", "/shown");
        var changed = await Call("PUT", "/shown", """
            {"contextType":"none","subjects":["a","b*"],"subjectRenameFormat":"x.${subject}","kekRenameFormat":"dc_${kek}"}
            """);
        var shown = await Call("GET", "/shown");
        var told = (await Call("GET", "/shown/config")).Body.GetRawText();
        var names = await Call("GET", "");
        var removed = await Call("DELETE", "/shown");
        var gone = await Call("GET", "/shown/status");

        Assert.Equal(("AUTO", ".lsrc-" + source.ClusterId, """["*"]"""), (made.Body.GetProperty("contextType").GetString(),
            made.Body.GetProperty("context").GetString(), made.Body.GetProperty("subjects").GetRawText()));
        Assert.Equal(200, changed.Status);
        Assert.Equal($$"""
            {"name":"shown","contextType":"NONE","subjects":["a","b*"],"subjectRenameFormat":"x.${subject}","kekRenameFormat":"dc_${kek}","config":{{told}}}
            """, shown.Body.GetRawText());
        Assert.Equal($$"""{"basic.auth.user.info":"[hidden]","schema.registry.url":"{{Url}}"}""", told);
        Assert.Contains("\"shown\"", names.Body.GetRawText(), StringComparison.Ordinal);
        Assert.Equal((204, 40450), (removed.Status, gone.ErrorCode()));
    }

    [Theory]
    [InlineData("GET", "/nobody", null, 40450)]
    [InlineData("GET", "/nobody/config", null, 40450)]
    [InlineData("PUT", "/nobody/pause", null, 40450)]
    [InlineData("DELETE", "/nobody", null, 40450)]
    [InlineData("POST", "", """{"config":{"schema.registry.url":"http://a"}}""", 40950)]
    [InlineData("POST", "", """{"name":"a/b","config":{"schema.registry.url":"http://a"}}""", 40950)]
    [InlineData("POST", "", """{"name":"n"}""", 40951)]
    [InlineData("POST", "", """{"name":"n","config":{"schema.registry.url":"ftp://a"}}""", 40951)]
    [InlineData("POST", "", """{"name":"n","contextType":"CUSTOM","config":{"schema.registry.url":"http://a"}}""", 40951)]
    [InlineData("POST", "", """{"name":"n","contextType":"NO","config":{"schema.registry.url":"http://a"}}""", 40951)]
    [InlineData("POST", "", """{"name":"n","subjects":[""],"config":{"schema.registry.url":"http://a"}}""", 40952)]
    [InlineData("POST", "", """{"name":"n","subjectRenameFormat":"one","config":{"schema.registry.url":"http://a"}}""", 40952)]
    [InlineData("POST", "", """{"name":"n","subjects":[null],"config":{"schema.registry.url":"http://a"}}""", 422)]
    [InlineData("POST", "", """{"name":"busy","config":{"schema.registry.url":"http://a"}}""", 40960)]
    [InlineData("PUT", "/busy/resume", null, 40961)]
    [InlineData("PUT", "/busy/reset", null, 40963)]
    [InlineData("DELETE", "/busy", null, 40963)]
    [InlineData("PUT", "/busy", """{"subjects":["a"]}""", 40963)]
    [InlineData("PUT", "/busy/config", """{"schema.registry.url":1}""", 40951)]
    public async Task What_cannot_be_is_refused_with_its_code(string method, string path, string? body, int code)
    {
        await CreateAsync("busy", "busy-*");
        await UntilStatusAsync("busy", "RUNNING");

        var refused = await Call(method, path, body);

        Assert.True(code == refused.ErrorCode(), refused.Body.GetRawText());
    }

    [Fact]
    public async Task There_may_be_as_many_as_the_settings_say()
    {
        var made = 0;
        while ((await CreateAsync($"many-{made}", "none")).Status == 200)
            made++;
        var refused = await CreateAsync("one-more", "none");
        var names = await Call("GET", "");
        for (var i = 0; i < made; i++)
            await RemoveAsync($"many-{i}");

        Assert.Equal((40964, ExportingCluster.MaxExporters), (refused.ErrorCode(), names.Body.GetArrayLength()));
    }

    [Fact]
    public async Task A_registry_that_does_not_lead_hands_orders_on_and_goes_on_with_them_when_the_leader_stops()
    {
        await RegisterAsync("handed-address", "\"int\"");
        await using var app = CheckedApi.Build(new ApiOptions
        {
            BootstrapServers = source.BootstrapServers,
            RegistryPort = 0,
            RestPort = 0,
        });
        await app.StartAsync();
        using var other = new HttpClient { BaseAddress = app.Addresses().Registry };

        var made = await other.CallAsync(HttpMethod.Post, "/exporters",
            $$"""{"name":"handed","contextType":"CUSTOM","context":"handed","subjects":["handed-*"],"config":{"schema.registry.url":"{{Url}}"} }""");
        var read = await other.CallAsync(HttpMethod.Get, "/exporters/handed");
        await UntilCopiedAsync("handed");

        // The one that led stops, and the other one goes on with the exporter.
        await source.RestartApiAsync();
        await RegisterAsync("handed-later", "\"int\"");
        await UntilCopiedAsync("handed");
        await other.CallAsync(HttpMethod.Put, "/exporters/handed/pause");
        await other.CallAsync(HttpMethod.Delete, "/exporters/handed");

        Assert.Equal((200, 200), (made.Status, read.Status));
        Assert.Equal(40450, (await other.CallAsync(HttpMethod.Get, "/exporters/handed")).ErrorCode());
    }
}
