using System.Collections.Immutable;
using System.Text.Json;
using Platform.Sql.Catalog;

namespace Platform.Sql.Engine;

/// <summary>What a persistent query needs besides its definition.</summary>
/// <param name="ApplicationId">Its group, and the prefix of its internal topics.</param>
/// <param name="StartOffsets">For each input topic, the first offset to read in each partition.</param>
internal sealed record QueryDeployment(string ApplicationId, Dictionary<string, long[]> StartOffsets);

/// <summary>A record of the command topic.</summary>
/// <param name="Sequence">The sequence number of the catalog that the statement was checked against. All servers ignore the command if another
/// one came first, so no lock is needed.</param>
/// <param name="Change">The <see cref="CatalogChange"/>.</param>
/// <param name="Deployment">Set for a new query.</param>
internal sealed record Command(long Sequence, JsonElement Change, QueryDeployment? Deployment)
{
    public const int CurrentVersion = 1;

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { MaxDepth = 1_000 };

    public int Version { get; init; } = CurrentVersion;

    public static Command Of(long sequence, CatalogChange change, QueryDeployment? deployment) =>
        new(sequence, JsonSerializer.Deserialize<JsonElement>(change.ToJson(), Json), deployment);

    public static Command Parse(ReadOnlySpan<byte> json) => JsonSerializer.Deserialize<Command>(json, Json) is { Version: CurrentVersion } command
        ? command
        : throw new JsonException("It was written by a newer version.");

    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, Json);
}

/// <summary>The result of applying the command topic.</summary>
internal sealed record ServiceState(SqlCatalog Catalog, ImmutableDictionary<string, QueryDeployment> Deployments, ImmutableList<string> RetiredApplications)
{
    /// <summary>A server that was down while more queries than this were terminated keeps some of their local state.</summary>
    private const int MaxRetired = 200;

    public static ServiceState Empty { get; } = new(SqlCatalog.Empty, ImmutableDictionary<string, QueryDeployment>.Empty, []);

    public ServiceState Apply(Command command)
    {
        if (command.Sequence != Catalog.Sequence)
            return this;
        var change = CatalogChange.FromJson(System.Runtime.InteropServices.JsonMarshal.GetRawUtf8Value(command.Change));
        var terminated = (change.TerminatedQueries ?? []).Where(Deployments.ContainsKey).ToList();
        var retired = RetiredApplications.AddRange(terminated.Select(id => Deployments[id].ApplicationId));
        var deployments = Deployments.RemoveRange(terminated);
        if (change.Query is { } query && command.Deployment is { } deployment)
            deployments = deployments.SetItem(query.Id, deployment);
        return new(Catalog.Apply(change), deployments, retired.RemoveRange(0, Math.Max(0, retired.Count - MaxRetired)));
    }
}
