using System.Text.Json;

namespace Platform.Backup.Restoring;

/// <summary>A record of the schema registry's topic, in the layout that Platform and Confluent's registry share.</summary>
internal sealed record SchemaRecord(byte[] Key, byte[] Value, long Timestamp, string Type, string? Subject)
{
    public bool IsSchema => Type == "SCHEMA";

    /// <summary>The id with its context, because each context assigns its own ids. Only for a schema.</summary>
    public (string Context, int Id) SchemaId { get; init; }

    /// <summary>Only for a schema.</summary>
    public string? Text { get; init; }
}

/// <summary>The schema registry's topic as compaction leaves it: the last value of each key, in the order of the log.</summary>
internal sealed class SchemaLog
{
    private readonly Dictionary<string, (long Offset, SchemaRecord Record)> _records = [];
    private readonly HashSet<string> _tombstones = [];

    public bool HasSchemas => _records.Values.Any(entry => entry.Record.IsSchema);

    public void Add(long offset, long timestamp, ReadOnlyMemory<byte>? key, ReadOnlyMemory<byte>? value)
    {
        try
        {
            using var parsed = JsonDocument.Parse(key ?? default);
            // Registries order the fields of a key differently.
            var fields = parsed.RootElement.EnumerateObject().Where(field => field.Value.ValueKind != JsonValueKind.Null)
                .ToDictionary(field => field.Name, field => field.Value.ToString());
            var identity = string.Join('\0', fields.OrderBy(field => field.Key, StringComparer.Ordinal));
            if (value is not { } content)
            {
                _records.Remove(identity);
                _tombstones.Add(identity);
                return;
            }
            var record = new SchemaRecord(key!.Value.ToArray(), content.ToArray(), timestamp, fields["keytype"], fields.GetValueOrDefault("subject"));
            _records[identity] = (offset, record.IsSchema ? WithSchema(record) : record);
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or KeyNotFoundException or ArgumentException or FormatException)
        {
            // The registry also skips a record that it cannot read.
        }
    }

    /// <summary>The records to append to <paramref name="target"/>, so that it has every schema of this log under the same id.</summary>
    /// <exception cref="BackupException">The target uses an id or a version for another schema.</exception>
    public List<SchemaRecord> MissingIn(SchemaLog target, bool withGlobalConfigs)
    {
        var targetSchemas = target._records.Where(entry => entry.Value.Record.IsSchema).ToList();
        var targetIds = targetSchemas.Select(entry => entry.Value.Record).DistinctBy(schema => schema.SchemaId).ToDictionary(schema => schema.SchemaId);
        // A config or a deletion in the backup must not change a subject that the target has developed on its own.
        var ownSubjects = targetSchemas.Where(entry => !_records.ContainsKey(entry.Key)).Select(entry => entry.Value.Record.Subject).ToHashSet();
        var targetSubjects = targetSchemas.Select(entry => entry.Value.Record.Subject).ToHashSet();
        var missing = new List<SchemaRecord>();
        foreach (var (identity, (_, record)) in _records.OrderBy(entry => entry.Value.Offset))
        {
            var existing = target._records.GetValueOrDefault(identity).Record;
            if (record.IsSchema && targetIds.TryGetValue(record.SchemaId, out var other) && other.Text != record.Text)
                throw Conflict($"schema id {record.SchemaId.Id} of subject {record.Subject} belongs to another schema, of subject {other.Subject}");
            if (record.IsSchema && existing is not null && existing.SchemaId != record.SchemaId)
                throw Conflict($"the version of subject {record.Subject} with schema id {record.SchemaId.Id} has id {existing.SchemaId.Id}");
            var isGlobal = record.Subject is null && record.Type != "CONTEXT";
            // The permanent deletion of a subject also deletes its config, which returns with the subject.
            var wasDeleted = target._tombstones.Contains(identity) && (isGlobal || targetSubjects.Contains(record.Subject));
            var targetDecides = wasDeleted || (isGlobal ? !withGlobalConfigs || ownSubjects.Count > 0 : ownSubjects.Contains(record.Subject));
            if (existing is null && (record.IsSchema || !targetDecides))
                missing.Add(record);
        }
        return missing;
    }

    private static SchemaRecord WithSchema(SchemaRecord record)
    {
        using var value = JsonDocument.Parse(record.Value);
        // A subject of another context has the form :.context:name.
        var context = record.Subject?.Split(':') is ["", ['.', _, ..] name, _, ..] ? name : "";
        return record with { SchemaId = (context, value.RootElement.GetProperty("id").GetInt32()), Text = value.RootElement.GetProperty("schema").GetString() };
    }

    private static BackupException Conflict(string problem) =>
        new($"a restore never overwrites a schema, and in this cluster {problem}. Restore into an empty registry. "
            + "--without schemas restores the records anyway, but deserializers then find the wrong schema for this id");
}
