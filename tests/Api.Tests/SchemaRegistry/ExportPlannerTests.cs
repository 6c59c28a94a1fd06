using Microsoft.Extensions.Logging.Abstractions;
using Platform.Api.SchemaRegistry.Exporters;
using Platform.Api.SchemaRegistry.Registration;
using Platform.Api.SchemaRegistry.Storage;
using Platform.Api.Tests.SchemaRegistry.Storage;
using Platform.Serialization.Schemas;

namespace Platform.Api.Tests.SchemaRegistry;

/// <summary>What an exporter sends next, given what the source holds and how far the exporter is. No destination is needed.</summary>
public sealed class ExportPlannerTests : IDisposable
{
    private const string Address = """{"type":"record","name":"Address","fields":[]}""";
    private const string Order = """{"type":"record","name":"Order","fields":[{"name":"to","type":"Address"}]}""";

    private readonly SchemaStore _store = new();
    private readonly ChangeIndex _changes = new();
    private readonly MemorySchemaLog _log;
    private readonly RegistryWriter _writer;

    public ExportPlannerTests()
    {
        _log = new MemorySchemaLog(Replay(_store, _changes));
        _writer = new RegistryWriter(new RegistryReader(_store, new SchemaParser(_store)), _log,
            new ApiOptions { BootstrapServers = "" });
    }

    public void Dispose() => _writer.Dispose();

    private static SchemaStoreReplay Replay(SchemaStore store, ChangeIndex changes) =>
        new(store, new AssociationStore(), new SchemaChangeFeed(), changes, NullLogger<SchemaStoreReplay>.Instance);

    private Task<StoredSchema> RegisterAsync(string subject, string schema, params SchemaReference[] references) =>
        _writer.RegisterAsync(subject, new RegisterSchemaRequest(schema, References: references), default, CancellationToken.None);

    private Task DeleteAsync(string subject, bool permanent = false) =>
        _writer.DeleteSubjectAsync(subject, permanent, CancellationToken.None);

    private static StoredExporter Exporter(string type, string format, params string[] subjects) =>
        new("e", type, type == "CUSTOM" ? ".copy" : null, subjects, format, new Dictionary<string, string>());

    private static string Text(ExportStep step) =>
        step.Version > 0 ? $"{step.Action} {step.Subject} {step.Version}" : $"{step.Action} {step.Subject}";

    private static (List<ExportStep> Steps, long Next) Plan(
        SchemaStore store, ChangeIndex changes, StoredExporter exporter, long from = 0)
    {
        var planner = new ExportPlanner(store, changes, new ExportScope(exporter));
        var steps = new List<ExportStep>();
        while (true)
        {
            var plan = planner.Next(from);
            from = plan.NextOffset;
            if (plan.Steps.Count == 0)
                return (steps, from);
            steps.AddRange(plan.Steps);
        }
    }

    private List<string> Planned(StoredExporter exporter, long from = 0) =>
        [.. Plan(_store, _changes, exporter, from).Steps.Select(Text)];

    [Fact]
    public async Task What_a_schema_refers_to_goes_before_it_also_when_nobody_asked_for_it()
    {
        await RegisterAsync("address", Address);
        await RegisterAsync("unrelated", "\"int\"");
        await RegisterAsync("order", Order, new SchemaReference("Address", "address", 1));

        Assert.Equal(["Put :.copy:address 1", "Ensure :.copy:address 1", "Put :.copy:order 1"],
            Planned(Exporter("CUSTOM", "${subject}", "order")));
    }

    [Fact]
    public void An_exporter_into_the_default_context_says_so() =>
        Assert.Equal(".", Exporter("DEFAULT", "${subject}", "*").ToReference().Context);

    [Fact]
    public async Task Rules_name_the_keys_of_the_destination()
    {
        var encrypt = new Rule("pii", Kind: "TRANSFORM", Type: "ENCRYPT",
            Params: new(StringComparer.Ordinal) { ["encrypt.kek.name"] = "aws_key", ["encrypt.kms.type"] = "aws-kms" });
        await _writer.RegisterAsync("s", new RegisterSchemaRequest(
            "\"string\"", RuleSet: new RuleSet(DomainRules: [encrypt])), default, CancellationToken.None);

        var (steps, _) = Plan(_store, _changes, Exporter("NONE", "${subject}", "*") with { KekRenameFormat = "dc_${kek}" });

        Assert.Equal(["dc_aws_key", "aws-kms"], Assert.Single(steps).Schema!.RuleSet!.DomainRules![0].Params!.Values);
    }

    [Fact]
    public async Task A_schema_keeps_its_id_its_version_and_what_it_refers_to_under_the_new_names()
    {
        await RegisterAsync("unrelated", "\"int\"");
        await RegisterAsync("address", Address);
        await RegisterAsync("order", Order, new SchemaReference("Address", "address", 1));

        var sent = Plan(_store, _changes, Exporter("NONE", "eu_${subject}", "order")).Steps[^1];

        Assert.Equal(("eu_order", 3, 1), (sent.Subject, sent.Schema!.Id, sent.Schema.Version));
        Assert.Equal([new SchemaReference("Address", "eu_address", 1)], sent.Schema.References);
    }

    [Fact]
    public async Task A_deletion_is_followed_softly_and_in_an_order_that_a_destination_takes()
    {
        await RegisterAsync("address", Address);
        await RegisterAsync("order", Order, new SchemaReference("Address", "address", 1));
        var all = Exporter("NONE", "${subject}", "*");
        var (_, copied) = Plan(_store, _changes, all);

        await DeleteAsync("order");
        await DeleteAsync("address");
        Assert.Equal(["DeleteSubject order", "DeleteSubject address"], Planned(all, copied));

        await DeleteAsync("order", permanent: true);
        Assert.Contains("DeleteVersion order 1", Planned(all, copied));
        Assert.DoesNotContain(Planned(all, copied), step => step.StartsWith("Put", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_new_destination_gets_deleted_versions_too_since_data_may_still_need_them()
    {
        await RegisterAsync("s", "\"int\"");
        await _writer.DeleteVersionAsync("s", 1, permanent: false, CancellationToken.None);

        Assert.Equal(["Ensure s 1", "DeleteVersion s 1"], Planned(Exporter("NONE", "${subject}", "*")));
    }

    [Fact]
    public async Task Settings_of_a_subject_go_along_without_its_alias_and_others_stay()
    {
        Task Set(string key, RegistryConfig? config) => _writer.SetConfigAsync(key, _ => config, CancellationToken.None);
        await Set(SchemaStore.Global, new RegistryConfig { CompatibilityLevel = "NONE" });
        await Set("s", new RegistryConfig { CompatibilityLevel = "FULL", Alias = "other" });

        var set = Plan(_store, _changes, Exporter("NONE", "${subject}", "*")).Steps;
        await Set("s", null);

        Assert.Equal([new RegistryConfig { CompatibilityLevel = "FULL" }], set.Select(step => step.Config));
        Assert.Equal(["DeleteConfig s"], Planned(Exporter("NONE", "${subject}", "*")));
    }

    [Fact]
    public async Task After_a_restart_on_a_compacted_topic_an_exporter_goes_on_where_it_was()
    {
        await RegisterAsync("a", "\"int\"");
        await RegisterAsync("b", "\"int\"");
        var all = Exporter("NONE", "${subject}", "*");
        var (_, copied) = Plan(_store, _changes, all);
        await RegisterAsync("c", "\"int\"");
        await DeleteAsync("a");

        var (store, changes) = (new SchemaStore(), new ChangeIndex());
        _log.ReplayCompacted(Replay(store, changes));

        Assert.Equal(["Put c 1", "DeleteSubject a"], Plan(store, changes, all, copied).Steps.Select(Text));
    }

    [Theory]
    [InlineData("*", "orders", true)]
    [InlineData("*", ":.eu:orders", false)]
    [InlineData("ord*", "orders", true)]
    [InlineData("ord*", "words", false)]
    [InlineData(":*:", ":.eu:orders", true)]
    [InlineData(":*:ord*", ":.eu:words", false)]
    [InlineData(":.eu:*", ":.eu:orders", true)]
    [InlineData(":.eu:*", "orders", false)]
    [InlineData(":*:", ":.copy.eu:orders", false)]
    [InlineData(":.copy:*", ":.copy:orders", true)]
    public void Subjects_are_chosen_by_name_and_context_and_copies_are_not_copied_again(string pattern, string subject, bool isChosen) =>
        Assert.Equal(isChosen, new ExportScope(Exporter("CUSTOM", "${subject}", pattern)).Includes(subject));

    [Theory]
    [InlineData("CUSTOM", ":.eu:s", ":.copy.eu:dc_s")]
    [InlineData("CUSTOM", "s", ":.copy:dc_s")]
    [InlineData("NONE", ":.eu:s", ":.eu:dc_s")]
    [InlineData("DEFAULT", ":.eu:s", "dc_s")]
    public void A_subject_gets_its_name_by_the_type_of_context_and_the_format(string type, string subject, string expected) =>
        Assert.Equal(expected, new ExportScope(Exporter(type, "dc_${subject}", "*")).Target(subject));
}
