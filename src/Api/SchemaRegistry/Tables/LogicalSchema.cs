using Platform.Serialization.Languages;

namespace Platform.Api.SchemaRegistry.Tables;

/// <summary>A schema as the tables see it that its records are to go into.</summary>
internal sealed class LogicalSchema
{
    // Null when the schema has none; then there is nothing to compare.
    private readonly LogicalType? _type;

    private LogicalSchema(LogicalType? type, IReadOnlyList<LogicalIncompatibility> problems) =>
        (_type, Problems) = (type, problems);

    /// <summary>What tables cannot hold, whatever came before.</summary>
    public IReadOnlyList<LogicalIncompatibility> Problems { get; }

    public static LogicalSchema Of(ISchemaModel schema)
    {
        try
        {
            var type = schema.ToLogicalType();
            return new LogicalSchema(type, LogicalValidity.Check(type, TypeGraph.Cyclic(type)));
        }
        catch (LogicalTypeException reason)
        {
            return new LogicalSchema(null, [LogicalValidity.Unreadable(reason)]);
        }
    }

    /// <summary>Why tables with rows of the writer's schema cannot go on with this one.</summary>
    public IReadOnlyList<LogicalIncompatibility> ProblemsReading(LogicalSchema writer)
    {
        if (_type is null || writer._type is null)
            return [];
        try
        {
            return [.. Merge(new FlinkComparison().Compare(writer._type, _type)
                .Concat(new IcebergComparison().Compare(writer._type, _type)))];
        }
        catch (LogicalTypeException reason)
        {
            return [LogicalValidity.Unreadable(reason)];
        }
    }

    // What several kinds of table have against the same column is one reason.
    private static IEnumerable<LogicalIncompatibility> Merge(IEnumerable<LogicalIncompatibility> found) => found
        .GroupBy(one => (one.Rule, one.Pointer))
        .Select(same => same.First() with { Formats = [.. same.SelectMany(one => one.Formats).Distinct()] });
}
