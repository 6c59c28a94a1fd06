namespace Platform.Compatibility;

/// <summary>Takes the documents from the latest release, which it builds once.</summary>
public sealed class ReleasedClientFixture : GeneratedClientFixture
{
    private const string Release = "bca1da7";

    protected override async Task<TestCommand> SourceBinaryAsync()
    {
        var output = Repository.PathOf($"artifacts/publish/{Release}");
        var publish = new TestCommand(Repository.PathOf("tests/publish-commit.sh"), Release, output);
        await (publish with { Timeout = TimeSpan.FromMinutes(20) }).SucceedAsync();
        return new TestCommand(Path.Combine(output, "platform"));
    }
}

/// <summary>Clients that were generated from the documents of a release work with this build.</summary>
[Trait("Suite", "Long")]
public sealed class ReleasedClientTests(ReleasedClientFixture clusters) : IClassFixture<ReleasedClientFixture>
{
    [Fact, Requires(Need.Node, Need.Bash)]
    public Task TypeScript_clients_still_work() => new GeneratedClientTests(clusters).Clients_of_three_generators_compile_and_work();

    [Fact, Requires(Need.Bash)]
    public Task CSharp_clients_still_work() => new GeneratedClientTests(clusters).Clients_of_Kiota_and_NSwag_compile_and_work();
}
