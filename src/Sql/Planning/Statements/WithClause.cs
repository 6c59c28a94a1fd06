using Platform.Sql.Catalog;
using Platform.Sql.Syntax;
using Platform.Sql.Types;

namespace Platform.Sql.Planning.Statements;

/// <summary>The properties of a WITH clause, checked against the names that the statement accepts.</summary>
internal sealed class WithClause
{
    private const int MaxTopicNameLength = 249;

    private static readonly string[] SinkNames =
    [
        "KAFKA_TOPIC", "PARTITIONS", "REPLICAS", "RETENTION_MS", "FORMAT", "KEY_FORMAT", "VALUE_FORMAT", "KEY_DELIMITER", "VALUE_DELIMITER",
        "WRAP_SINGLE_VALUE", "TIMESTAMP", "TIMESTAMP_FORMAT", "KEY_SCHEMA_ID", "VALUE_SCHEMA_ID", "KEY_SCHEMA_FULL_NAME", "VALUE_SCHEMA_FULL_NAME",
        "VALUE_AVRO_SCHEMA_FULL_NAME", "KEY_PROTOBUF_NULLABLE_REPRESENTATION", "VALUE_PROTOBUF_NULLABLE_REPRESENTATION", "CLEANUP_POLICY",
    ];

    private static readonly string[] SourceNames = [.. SinkNames, "WINDOW_TYPE", "WINDOW_SIZE", "SOURCED_BY_CONNECTOR"];

    private readonly Dictionary<string, Property> _properties = [];

    private WithClause(IReadOnlyList<Property> properties, string[] known)
    {
        foreach (var property in properties)
        {
            var name = property.Name.ToUpperInvariant();
            if (!known.Contains(name))
            {
                var hint = Spelling.Nearest(name, known) is { } nearest ? $"Did you mean {nearest}?" : $"It accepts {string.Join(", ", known)}.";
                throw new SqlException($"This WITH clause has no property {name}. {hint}", property.Position);
            }
            if (!_properties.TryAdd(name, property))
                throw new SqlException($"The property {name} is set twice. Remove one.", property.Position);
        }
    }

    public string? this[string name] => _properties.GetValueOrDefault(name)?.Value;

    public static WithClause Of(CreateSource create) => new(create.Properties, SourceNames);

    public static WithClause Of(CreateAsSelect create) => new(create.Properties, SinkNames);

    public static WithClause Of(InsertInto insert) => new(insert.Properties, ["QUERY_ID"]);

    public TextPosition PositionOf(string name) => _properties.GetValueOrDefault(name)?.Position ?? default;

    public SqlException Invalid(string name, string expected) => new($"'{this[name]}' is not a valid {name}. It must be {expected}.", PositionOf(name));

    public long? Number(string name, long min, long max)
    {
        if (this[name] is not { } text)
            return null;
        if (!long.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out var number) || number < min || number > max)
            throw Invalid(name, string.Create(CultureInfo.InvariantCulture, $"a whole number from {min} to {max}"));
        return number;
    }

    /// <summary>Returns the choice that the value equals in any case, or null if the property is not set.</summary>
    public string? Choice(string name, params IReadOnlyList<string> choices)
    {
        if (this[name] is not { } text)
            return null;
        return choices.FirstOrDefault(choice => choice.Equals(text.Trim(), StringComparison.OrdinalIgnoreCase))
            ?? throw Invalid(name, $"one of {string.Join(", ", choices)}");
    }

    public string Topic(string? fallback)
    {
        var topic = this["KAFKA_TOPIC"] ?? fallback ?? throw new SqlException("The statement names no topic. Add KAFKA_TOPIC to the WITH clause.");
        if (topic is "" or "." or ".." || topic.Length > MaxTopicNameLength || !topic.All(SqlSetting.IsTopicCharacter))
        {
            throw new SqlException(
                $"'{topic}' is not a valid topic name. Set KAFKA_TOPIC to at most {MaxTopicNameLength} ASCII letters, digits, '.', '_' and '-'.",
                PositionOf("KAFKA_TOPIC"));
        }
        return topic;
    }

    public TimestampColumn? Timestamp()
    {
        if (this["TIMESTAMP"]?.Trim() is not { } name)
            return null;
        var isQuoted = name.Length > 2 && name[0] is '`' or '"' && name[^1] == name[0];
        return new(isQuoted ? name[1..^1] : name.ToUpperInvariant(), this["TIMESTAMP_FORMAT"]);
    }

    public SourceWindow? Window()
    {
        var type = Choice("WINDOW_TYPE", "TUMBLING", "HOPPING", "SESSION");
        var hasSize = this["WINDOW_SIZE"] is not null;
        if (hasSize && type is null or "SESSION")
            throw new SqlException("WINDOW_SIZE applies only to the WINDOW_TYPE TUMBLING or HOPPING. Remove it.", PositionOf("WINDOW_SIZE"));
        if (type is null)
            return null;
        if (type == "SESSION")
            return new(WindowType.Session, null);
        if (!hasSize)
            throw new SqlException($"The WINDOW_TYPE {type} needs a size. Add, for example, WINDOW_SIZE='10 SECONDS'.", PositionOf("WINDOW_TYPE"));
        return new(type == "HOPPING" ? WindowType.Hopping : WindowType.Tumbling, Duration("WINDOW_SIZE"));
    }

    private long Duration(string name)
    {
        var parts = this[name]!.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var unit = parts.Length != 2 ? 0 : parts[1].ToUpperInvariant().TrimEnd('S') switch
        {
            "MILLISECOND" => 1,
            "SECOND" => TimeSpan.MillisecondsPerSecond,
            "MINUTE" => TimeSpan.MillisecondsPerMinute,
            "HOUR" => TimeSpan.MillisecondsPerHour,
            "DAY" => TimeSpan.MillisecondsPerDay,
            _ => 0,
        };
        if (unit == 0 || !int.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var count) || count == 0)
            throw Invalid(name, "a positive number and a unit from MILLISECONDS to DAYS, such as '10 SECONDS'");
        return count * unit;
    }
}
