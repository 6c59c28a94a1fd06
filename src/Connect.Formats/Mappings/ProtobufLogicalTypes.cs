namespace Platform.Connect.Mappings;

/// <summary>The messages that stand for Connect's logical types.</summary>
internal static class ProtobufLogicalTypes
{
    public const string Decimal = "confluent.type.Decimal";
    public const string Date = "google.type.Date";
    public const string Time = "google.type.TimeOfDay";
    public const string Timestamp = "google.protobuf.Timestamp";

    public static Schema DurationSchema { get; } =
        Schema.Struct("google.protobuf.Duration", new SchemaField("seconds", Schema.Int64), new SchemaField("nanos", Schema.Int32));

    /// <summary>Returns the value unchanged if the message is not the one for its kind. The codec then reports the mismatch.</summary>
    public static Value Export(DataType message, Value value)
    {
        switch (value.Kind, message.Name, message.Fields.Count)
        {
            case (ValueKind.Decimal, Decimal, 3):
                var number = value.AsDecimal();
                return new StructValue(message, DecimalBytes.Write(DataType.Any, number), number.Precision, number.Scale);
            case (ValueKind.Date, Date, 3) when value.IsInCalendar:
                var date = value.AsDate();
                return new StructValue(message, date.Year, date.Month, date.Day);
            case (ValueKind.Time, Time, 4):
                var time = value.AsDuration().ToTimeSpan();
                return new StructValue(message, (long)time.TotalHours, time.Minutes, time.Seconds, time.Milliseconds * 1_000_000);
            default:
                return value;
        }
    }

    public static Value Import(ValueKind kind, StructValue message)
    {
        long Number(int index) => message[index].AsInt64();

        try
        {
            return kind switch
            {
                ValueKind.Decimal => DecimalBytes.Read(new DataType(DataKind.Decimal) { Scale = (int)Number(2) }, message[0].AsBytes().Span).AsDecimal(),
                ValueKind.Date => new DateOnly((int)Number(0), (int)Number(1), (int)Number(2)),
                _ => Value.FromTimeOfDay(new Duration(((((Number(0) * 60) + Number(1)) * 60) + Number(2)) * (Int128)Duration.NanosPerSecond + Number(3))),
            };
        }
        catch (Exception error) when (error is ArgumentOutOfRangeException or InvalidCastException or IndexOutOfRangeException)
        {
            throw new DataException($"The {message.Type.Name} message is not a valid {kind}.");
        }
    }

    public static Value ExportDuration(StructValue value) => new Duration((value[0].AsInt64() * (Int128)Duration.NanosPerSecond) + value[1].AsInt64());

    public static Value[] ImportDuration(Duration duration) =>
        [(long)(duration.TotalNanoseconds / Duration.NanosPerSecond), (long)(duration.TotalNanoseconds % Duration.NanosPerSecond)];
}
