namespace Platform.Compatibility;

/// <summary>Takes the documents from the latest release, which it builds once.</summary>
public sealed class ReleasedClientFixture : GeneratedClientFixture
{
    private const string Release = "bca1da7";

    protected override async Task<TestCommand> SourceBinaryAsync()
    {
        var output = Repository.PathOf($"artifacts/publish/{Release}");
        var binary = Path.Combine(output, "platform");
        if (File.Exists(binary))
            return new TestCommand(binary);
        using var source = new TemporaryDirectory();
        var publish = TestCommand.Bash($"git -C '{Repository.Root}' archive {Release} | tar -x "
            + $"&& dotnet publish src/Platform -c Release --use-current-runtime -v q -o '{output}'");
        await (publish with { WorkingDirectory = source.Path, Timeout = TimeSpan.FromMinutes(20) }).SucceedAsync();
        return new TestCommand(binary);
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
