using Platform.Connect.Java;
using Platform.Connect.Mappings;
using Platform.Connectors.Converters;
using Platform.Serialization.Text;

namespace Platform.Connectors.Transforms;

/// <summary>Turns the rows that are inserted into an outbox table into events.</summary>
[Plugin(ChangeEvents.Package + "outbox.EventRouter")]
public sealed class EventRouter : Transformation
{
    private OutboxOptions? _options;
    private ILogger? _logger;

    // Equal schemas become one instance, which converters then find without comparing them.
    private readonly SchemaCache<Schema> _schemas = new(schema => schema);

    /// <inheritdoc/>
    public override IReadOnlyList<ConfigKey> ConfigKeys => [.. ConfigKey.DeclaredIn(typeof(OutboxOptions)), NullDefaults.Replace];

    private OutboxOptions Options => _options!;

    /// <inheritdoc/>
    public override void Configure(PluginContext context)
    {
        _options = new OutboxOptions(context);
        _logger = context.Logger;
    }

    /// <inheritdoc/>
    public override ConnectRecord? Apply(ConnectRecord record)
    {
        if (!ChangeEvents.IsEnvelope(record.Value))
            return record.Value.Value.IsNull ? null : record;
        var operation = ChangeEvents.OperationOf(record.Value);
        if (operation == "u")
            ReportUpdate(record.Topic);
        var row = record.Value.Field("after");
        if (operation == "u" || row.Value.IsNull)
            return null;

        var route = Column(row, Options.RouteBy).Value is { IsNull: false } name
            ? name.ToString()
            : throw new DataException($"The outbox column '{Options.RouteBy}' is null, so the event has no topic.");
        List<ConnectHeader> headers = [.. record.Headers, new("id", Column(row, Options.Id))];
        List<(string Name, SchemaAndValue Data)> members = [("payload", PayloadOf(row))];
        int? partition = null;
        foreach (var (column, place, alias) in Options.Placements.Where(placed => Options.RequiresPlacedColumns || row.Schema!.IndexOf(placed.Column) >= 0))
        {
            if (place == OutboxPlace.Header)
                headers.Add(new(alias, Column(row, column)));
            else if (place == OutboxPlace.Envelope)
                members.Add((alias, Column(row, column)));
            else
                partition = Int32Of(row, column);
        }
        return record with
        {
            Topic = Options.TopicPattern.Replace(route, Options.TopicReplacement) ?? route,
            Partition = partition,
            Key = Column(row, Options.Key),
            Value = ValueOf(row, route, members),
            Timestamp = TimestampOf(record.Value, row),
            Headers = headers,
        };
    }

    private SchemaAndValue Column(SchemaAndValue row, string name)
    {
        var (schema, value) = row.Field(name);
        return new(schema, Options.Defaults.Apply(schema, value, name));
    }

    private int? Int32Of(SchemaAndValue row, string column) => Column(row, column).Value switch
    {
        { IsNull: true } => null,
        { Kind: ValueKind.Integer } number when number.AsInt64() is >= 0 and <= int.MaxValue => (int)number.AsInt64(),
        _ => throw new DataException($"The outbox column '{column}' must hold a non-negative 32-bit integer."),
    };

    private void ReportUpdate(string topic)
    {
        if (Options.UpdateSeverity == LogLevel.Critical)
            throw new DataException($"A row of the outbox table behind {topic} was updated. An outbox table allows only inserts and deletes.");
        if (_logger!.IsEnabled(Options.UpdateSeverity))
            _logger.Log(Options.UpdateSeverity, "Skipped an update in {Topic}. An outbox table allows only inserts and deletes.", topic);
    }

    private SchemaAndValue PayloadOf(SchemaAndValue row)
    {
        var payload = Column(row, Options.Payload);
        if (Options.Expander is not { } expander || payload.Value.Kind != ValueKind.String)
            return payload;
        try
        {
            return expander.Expand(Options.Payload, payload.Value.AsString());
        }
        catch (DataException error)
        {
            _logger!.LogWarning("The outbox payload stays a string, because it cannot be expanded. {Reason}", error.Message);
            return payload;
        }
    }

    private SchemaAndValue ValueOf(SchemaAndValue row, string route, List<(string Name, SchemaAndValue Data)> members)
    {
        var payload = members[0].Data.Value;
        if (Options.RoutesTombstones && (payload.IsNull || (payload.Kind == ValueKind.String && string.IsNullOrWhiteSpace(payload.AsString()))))
            return SchemaAndValue.Null;
        if (!Options.HasEnvelope)
            return members[0].Data;
        var name = row.Schema!.Name?.LastIndexOf('.') is { } dot and >= 0 ? row.Schema.Name.Insert(dot, "." + route) : route;
        var fields = members.Select(member => new SchemaField(member.Name, member.Data.Schema!));
        var schema = _schemas[Schema.Struct(name, fields) with { Version = Options.SchemaVersion is { } column ? Int32Of(row, column) : null }];
        return new(schema, schema.NewStruct([.. members.Select(member => member.Data.Value)]));
    }

    private long? TimestampOf(SchemaAndValue envelope, SchemaAndValue row)
    {
        var (schema, value) = Options.Timestamp is { } column ? Column(row, column) : SchemaAndValue.Null;
        if (value.IsNull)
            return envelope.Field("ts_ms").Value is { Kind: ValueKind.Integer } processed ? processed.AsInt64() : null;
        return (schema!.Name, value.Kind) switch
        {
            (_, ValueKind.Timestamp) => JavaDate.ToMilliseconds(value),
            ("io.debezium.time.Timestamp", ValueKind.Integer) => value.AsInt64(),
            ("io.debezium.time.MicroTimestamp", ValueKind.Integer) => value.AsInt64() / 1_000,
            ("io.debezium.time.NanoTimestamp", ValueKind.Integer) => value.AsInt64() / 1_000_000,
            (_, ValueKind.String) when TimeText.TryParseTimestamp(value.AsString(), out var time) => time.ToUnixTimeMilliseconds(),
            _ => throw new DataException($"The outbox column '{Options.Timestamp}' is not a timestamp. Use a column of a timestamp type."),
        };
    }
}
