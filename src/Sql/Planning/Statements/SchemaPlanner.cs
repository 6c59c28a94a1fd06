using System.Net;
using Platform.Protocol.Records;
using Platform.Serialization.Registry;
using Platform.Sql.Catalog;
using Platform.Sql.Formats;
using Platform.Sql.Types;

namespace Platform.Sql.Planning.Statements;

/// <summary>Checks the schemas of a stream or table against the registry, and lists those to register.</summary>
internal static class SchemaPlanner
{
    /// <summary>The producers of a topic own its subjects, so a statement registers a schema only if the subject is missing.</summary>
    public static async Task<IReadOnlyList<SchemaRegistration>> PlanSourceAsync(SourceDefinition source, PlanningContext context)
    {
        var registrations = new List<SchemaRegistration>();
        foreach (var part in PartsOf(source))
        {
            var registry = context.RegistryFor(part.Format);
            if (source.IsReadOnly)
                continue;
            var exists = await ExistsAsync(registry, part.Subject, source.Topic, context);
            if (exists == true)
                continue;
            var schema = await SchemaOfAsync(part, registry, context.Cancellation);
            registrations.Add(new(part.Subject, schema) { NeedsTopicFirst = exists is null });
        }
        return registrations;
    }

    public static async Task<IReadOnlyList<SchemaRegistration>> PlanSinkAsync(SourceDefinition sink, PlanningContext context)
    {
        var registrations = new List<SchemaRegistration>();
        foreach (var part in PartsOf(sink))
        {
            var registry = context.RegistryFor(part.Format);
            if (part.Format.SchemaId is not null)
                await CheckColumnsAsync(part, sink.Topic, registry, context.Cancellation);
            var schema = await SchemaOfAsync(part, registry, context.Cancellation);
            var exists = await ExistsAsync(registry, part.Subject, sink.Topic, context);
            if (exists == true)
            {
                if (await registry.LookupAsync(part.Subject, schema, cancellation: context.Cancellation) is not null)
                    continue;
                var result = await registry.CheckCompatibilityAsync(part.Subject, schema, cancellation: context.Cancellation);
                if (!result.IsCompatible)
                {
                    throw new SqlException(
                        $"The columns of the {sink} are incompatible with the subject '{part.Subject}'. Change the columns, or choose another KAFKA_TOPIC. "
                        + string.Join(" ", result.Messages ?? []));
                }
            }
            registrations.Add(new(part.Subject, schema) { NeedsTopicFirst = exists is null });
        }
        return registrations;
    }

    private static IEnumerable<RecordPart> PartsOf(SourceDefinition source)
    {
        RecordPart[] parts =
        [
            new(RowFormats.SubjectOf(source.Topic, isKey: true), source.KeyFormat, source.KeyColumns, IsKey: true),
            new(RowFormats.SubjectOf(source.Topic, isKey: false), source.ValueFormat, source.ValueColumns, IsKey: false),
        ];
        return parts.Where(part => part.Columns.Count > 0 && RowFormats.UsesRegistry(part.Format.Name));
    }

    private static async Task CheckColumnsAsync(RecordPart part, string topic, SchemaRegistryClient registry, CancellationToken cancellation)
    {
        var format = part.Format with { IsWrapped = part.Format.IsWrapped || part.Columns.Count > 1 };
        var expected = await RowFormats.InferColumnsAsync(format, topic, part.IsKey, registry, cancellation) ?? [];
        for (var i = 0; i < part.Columns.Count; i++)
        {
            var column = part.Columns[i];
            if (i < expected.Count && column.Type == expected[i].Type && (column.Name == expected[i].Name || !format.IsWrapped))
                continue;
            throw new SqlException(
                $"The column {ColumnText.Of(column)} does not match the schema {format.SchemaId}, which has the columns {ColumnText.Of(expected)}. "
                + "Select the same names and types in the same order.");
        }
    }

    private static async Task<SchemaDraft> SchemaOfAsync(RecordPart part, SchemaRegistryClient registry, CancellationToken cancellation)
    {
        if (part.Format.SchemaId is not { } id)
            return RowFormats.SchemaOf(part.Format, part.Columns, part.IsKey)!;
        var schema = await registry.GetSchemaAsync(new SchemaTag(id, null), part.Subject, cancellation);
        return new(schema.Schema, schema.SchemaType ?? "AVRO", schema.References ?? []);
    }

    /// <summary>Null if it is unknown. The registry applies the ACLs of a topic only once that topic exists.</summary>
    private static async Task<bool?> ExistsAsync(
        SchemaRegistryClient registry, string subject, string topic, PlanningContext context)
    {
        try
        {
            await registry.GetSchemaAsync(subject, cancellation: context.Cancellation);
            return true;
        }
        catch (RegistryException error) when (error.IsNotFound)
        {
            return false;
        }
        catch (RegistryException error) when (error.Status == (int)HttpStatusCode.Forbidden)
        {
            if (await context.Cluster.DescribeTopicAsync(topic, context.Cancellation) is not null)
                throw;
            return null;
        }
    }

    private sealed record RecordPart(string Subject, FormatSpec Format, IReadOnlyList<Column> Columns, bool IsKey);
}
