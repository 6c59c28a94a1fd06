using System.Text.Json.Serialization;
using Platform.Sql.Catalog;
using Platform.Sql.Planning;

namespace Platform.Sql.Engine;

/// <summary>What a persistent query needs besides its definition.</summary>
/// <param name="ApplicationId">Its group, and the prefix of its internal topics.</param>
/// <param name="StartOffsets">For each input topic, the first offset to read in each partition.</param>
internal sealed record QueryDeployment(string ApplicationId, Dictionary<string, long[]> StartOffsets)
{
    /// <summary>The id of each input topic. Null in older commands, like the following properties.</summary>
    public Dictionary<string, string>? TopicIds { get; init; }

    public string? PositionTopicId { get; init; }

    public StateLayout? Layout { get; init; }

    public KeyPlacement Keys { get; init; }

    /// <summary>The topics of the tables that a join reads through a repartition topic.</summary>
    public List<string>? RepartitionedTables { get; init; }

    /// <summary>Whether the rebuilt query starts paused, until the rows of its table are deleted.</summary>
    public bool ClearsSink { get; init; }

    /// <summary>Why the import from a cluster link has left the query paused. RESUME removes it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Hold { get; init; }

    public Dictionary<TopicPartition, long> StartOffsetsByPartition() => StartOffsets
        .SelectMany(static topic =>
            topic.Value.Select((offset, index) => (new TopicPartition(topic.Key, index), offset)))
        .ToDictionary();
}

/// <summary>A record of the command topic.</summary>
/// <param name="Sequence">The sequence number of the catalog that the statement was checked against. All servers ignore the command if another
/// one came first, so no lock is needed.</param>
/// <param name="Change">The <see cref="CatalogChange"/>.</param>
/// <param name="Deployment">Set for a new query.</param>
internal sealed record CatalogCommand(long Sequence, JsonElement Change, QueryDeployment? Deployment)
{
    public const int CurrentVersion = 1;

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { MaxDepth = 1_000 };

    public int Version { get; init; } = CurrentVersion;

    /// <summary>Lets every server report the outcome.</summary>
    public CommandStatus? Status { get; init; }

    public static CatalogCommand Of(long sequence, CatalogChange change, QueryDeployment? deployment) =>
        new(sequence, JsonSerializer.Deserialize<JsonElement>(change.ToJson(), Json), deployment);

    public static CatalogCommand Parse(ReadOnlySpan<byte> json) => JsonSerializer.Deserialize<CatalogCommand>(json, Json) is { Version: CurrentVersion } command
        ? command
        : throw new JsonException("It was written by a newer version.");

    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, Json);
}
