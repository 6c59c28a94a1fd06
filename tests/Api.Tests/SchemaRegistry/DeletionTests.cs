using Platform.Api.SchemaRegistry;
using Platform.Api.SchemaRegistry.Storage;
using Platform.Api.Tests.SchemaRegistry.Storage;
using Platform.Serialization.Schemas;

namespace Platform.Api.Tests.SchemaRegistry;

/// <summary>What goes with a deleted schema, and what stays.</summary>
public sealed class DeletionTests : IDisposable
{
    private const string Money = """{"type":"record","name":"Money","fields":[]}""";

    private readonly MemoryRegistry _registry = new();

    public void Dispose() => _registry.Dispose();

    // Both are deleted softly, the one that refers to the other first. Data of either may still be there.
    private async Task DeleteMoneyAndOrderAsync()
    {
        await _registry.RegisterAsync("money", Money);
        await _registry.RegisterAsync("order", """{"type":"record","name":"Order","fields":[{"name":"price","type":"Money"}]}""",
            new SchemaReference("Money", "money", 1));
        await _registry.DeleteAsync("order");
        await _registry.DeleteAsync("money");
    }

    [Fact]
    public async Task A_schema_that_returns_leaves_its_deleted_version_to_those_that_refer_to_it()
    {
        await DeleteMoneyAndOrderAsync();

        await _registry.RegisterAsync("money", Money);

        Assert.Equal([1, 2], _registry.Store.Versions("money", Visibility.LiveAndDeleted).Select(schema => schema.Version));
    }

    [Theory]
    [InlineData("money", true)]
    [InlineData(SchemaStore.Global, false)]
    public async Task A_change_to_the_mode_IMPORT_removes_only_what_nothing_refers_to_that_stays(string key, bool stays)
    {
        await DeleteMoneyAndOrderAsync();

        await _registry.SetModeAsync(key, RegistryMode.IMPORT);

        Assert.Equal(stays, _registry.Store.Find("money", 1) is not null);
    }

    [Fact]
    public async Task A_context_that_returns_goes_on_with_its_ids()
    {
        await _registry.RegisterAsync(":.x:a", "string");
        await _registry.DeleteAsync(":.x:a", permanent: true);
        await _registry.Writer.DeleteContextAsync(".x", default);

        var restarted = _registry.AfterRestart();
        var next = await _registry.RegisterAsync(":.x:a", "long");

        Assert.Equal(["."], restarted.Contexts());
        Assert.Equal(1, restarted.MaxId(".x"));
        Assert.Equal(2, next.Id);
    }

    [Fact]
    public async Task A_change_to_the_mode_IMPORT_keeps_the_ids_of_every_context_that_it_clears()
    {
        await _registry.RegisterAsync(":.x:a", "string");
        await _registry.DeleteAsync(":.x:a");

        await _registry.SetModeAsync(SubjectNames.GlobalContext, RegistryMode.IMPORT);

        Assert.Equal(1, _registry.AfterRestart().MaxId(".x"));
    }

    [Fact]
    public async Task The_settings_of_a_subject_go_with_its_last_version_for_good()
    {
        await _registry.RegisterAsync("a", "string");
        await _registry.Writer.SetConfigAsync("a", _ => new RegistryConfig { CompatibilityLevel = "FULL" }, default);
        await _registry.SetModeAsync("a", RegistryMode.READWRITE);

        await _registry.Writer.DeleteVersionAsync("a", 1, permanent: false, default);
        await _registry.RegisterAsync("a", "string");
        await _registry.DeleteAsync("a");
        var softly = _registry.AfterRestart();
        await _registry.Writer.DeleteVersionAsync("a", 2, permanent: true, default);
        var forGood = _registry.AfterRestart();

        Assert.Equal(("FULL", RegistryMode.READWRITE), (softly.ConfigOf("a")?.CompatibilityLevel, softly.ModeOf("a")));
        Assert.Equal((null, null), (forGood.ConfigOf("a"), forGood.ModeOf("a")));
    }
}
