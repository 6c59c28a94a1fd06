using System.Text.RegularExpressions;
using Platform.Connectors.Databases;

namespace Platform.Connectors.Jdbc;

/// <summary>The parsed configs of a JDBC sink task. The constructor rejects combinations that single keys cannot.</summary>
internal sealed partial class SinkSettings
{
    public const string DebeziumClass = "io.debezium.connector.jdbc.JdbcSinkConnector";

    private readonly string _tableFormat;
    private readonly bool _keepsCase;
    private readonly IReadOnlyList<string> _include;
    private readonly IReadOnlyList<string> _exclude;

    public SinkSettings(PluginContext context)
    {
        var config = context.Config;
        Dialect = SqlDialect.For(context);
        Zone = new DatabaseZone(config.Get(JdbcKeys.TimeZone));
        IsDebezium = config.Values.GetValueOrDefault("connector.class")?.Trim() == DebeziumClass;
        InsertMode = config.Get(SinkKeys.InsertMode);
        CommitCheck = InsertMode == WriteKind.Insert ? CommitCheck.For(Dialect) : null;
        KeyMode = config.Get(SinkKeys.PrimaryKeyMode);
        KeyFields = config.Get(SinkKeys.PrimaryKeyFields);
        Creates = config.Get(SinkKeys.AutoCreate) || config.Get(SinkKeys.SchemaEvolution) == "basic";
        Evolves = config.Get(SinkKeys.AutoEvolve) || config.Get(SinkKeys.SchemaEvolution) == "basic";
        Deletes = config.Get(SinkKeys.Delete);
        Truncates = config.Get(SinkKeys.Truncate);
        Placeholder = config.Get(SinkKeys.Placeholder);
        _tableFormat = config.Get(SinkKeys.TableName);
        _keepsCase = config.IsSet(SinkKeys.KeepCase) ? config.Get(SinkKeys.KeepCase) : !IsDebezium;
        _include = config.Get(SinkKeys.IncludeFields);
        _exclude = config.Get(SinkKeys.ExcludeFields);
        var tolerance = config.Values.GetValueOrDefault("errors.tolerance")?.Trim();
        IsTolerant = string.Equals(tolerance, "all", StringComparison.OrdinalIgnoreCase);
        HasDeadLetterTopic =
            !string.IsNullOrWhiteSpace(config.Values.GetValueOrDefault("errors.deadletterqueue.topic.name"));
        UsesSource = SourceVariable().IsMatch(_tableFormat);

        if (InsertMode != WriteKind.Insert && KeyMode == KeyMode.None)
            throw SinkKeys.PrimaryKeyMode.Invalid("none", $"{SinkKeys.InsertMode.Name} needs a primary key unless it is insert");
        if (KeyMode == KeyMode.Kafka && KeyFields.Count is not (0 or 3))
            throw SinkKeys.PrimaryKeyFields.Invalid(string.Join(',', KeyFields),
                "pk.mode=kafka needs three names: for the topic, the partition and the offset");
        if (KeyMode == KeyMode.Kafka && KeyFields.Count == 0)
            KeyFields = ["__connect_topic", "__connect_partition", "__connect_offset"];
    }

    public SqlDialect Dialect { get; }

    public DatabaseZone Zone { get; }

    /// <summary>Whether the config names Debezium's class, which has other defaults.</summary>
    public bool IsDebezium { get; }

    public WriteKind InsertMode { get; }

    /// <summary>Null if a transaction can simply be repeated, or if its commit cannot lose its response.</summary>
    public CommitCheck? CommitCheck { get; }

    public KeyMode KeyMode { get; }

    public IReadOnlyList<string> KeyFields { get; }

    public bool Creates { get; }

    public bool Evolves { get; }

    public bool Deletes { get; }

    public bool Truncates { get; }

    public bool IsTolerant { get; }

    public bool HasDeadLetterTopic { get; }

    public string Placeholder { get; }

    /// <summary>Whether the table's name depends on the <c>source</c> of a change event.</summary>
    public bool UsesSource { get; }

    public string Fold(string name) => _keepsCase ? name : Dialect.Fold(name);

    public bool Writes(string topic, string field)
    {
        bool IsIn(IReadOnlyList<string> list) => list.Contains(field) || list.Contains($"{topic}:{field}");

        var hasIncludeList = _include.Any(entry => !entry.Contains(':', StringComparison.Ordinal) || entry.StartsWith($"{topic}:", StringComparison.Ordinal));
        return (!hasIncludeList || IsIn(_include)) && !IsIn(_exclude);
    }

    /// <summary>Names the table. Of a name with more than two parts, the last two count, so a change capture topic names its source table.</summary>
    public TableId TableFor(string topic, Func<string, Value> source)
    {
        var name = _tableFormat.Replace("${topic}", IsDebezium ? topic.Replace('.', '_') : topic, StringComparison.Ordinal);
        name = SourceVariable().Replace(name, variable => source(variable.Groups[1].Value) is { IsNull: false } value
            ? value.ToString()
            : throw new DataException($"The record has no value for {variable.Value} in {SinkKeys.TableName.Name}."));
        var parts = Fold(name).Split('.');
        return Dialect is SqliteDialect || parts.Length == 1 ? new TableId("", Fold(name)) : new TableId(parts[^2], parts[^1]);
    }

    [GeneratedRegex(@"\$\{source\.(\w+)\}")]
    private static partial Regex SourceVariable();
}
