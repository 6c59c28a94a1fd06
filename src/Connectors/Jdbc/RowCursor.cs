using Platform.Connectors.Databases;

namespace Platform.Connectors.Jdbc;

/// <summary>A position in a table, stored under the names that Confluent's connector uses.</summary>
/// <param name="Micros">The timestamp in UTC, if the mode has one.</param>
/// <param name="Id">The value of the incrementing column, if the mode has one.</param>
internal readonly record struct RowCursor(long? Micros, long? Id)
{
    private const string IdEntry = "incrementing";
    private const string MillisEntry = "timestamp";
    private const string NanosEntry = "timestamp_nanos";

    public static RowCursor From(OffsetMap offset)
    {
        long? Number(string name) => offset[name].Kind switch
        {
            ValueKind.Absent or ValueKind.Null => null,
            ValueKind.Integer => offset[name].AsInt64(),
            _ => throw new ConnectException($"The offset {offset} is invalid: {name} must be a whole number. Correct or reset the offsets."),
        };

        // The nanoseconds are the whole fraction of the second.
        return new RowCursor((Number(MillisEntry) * 1000) + ((Number(NanosEntry) ?? 0) / 1000 % 1000), Number(IdEntry));
    }

    public OffsetMap? ToOffset()
    {
        if (Micros is not { } micros)
            return Id is { } only ? new OffsetMap((IdEntry, only)) : null;
        (string, Value) millis = (MillisEntry, SqlTime.FloorDivide(micros, 1000));
        (string, Value) nanos = (NanosEntry, SqlTime.TimeOfDay(micros) % SqlTime.MicrosPerSecond * 1000);
        return Id is { } id ? new OffsetMap((IdEntry, id), millis, nanos) : new OffsetMap(millis, nanos);
    }
}
