using System.Text;
using Platform.Serialization.Protobuf;
using Platform.Serialization.Text;
using Platform.Serialization.Values;

namespace Platform.Serialization.Codecs;

/// <summary>A message of <c>google.protobuf</c> that stands for a scalar, a map, an array or any JSON value.</summary>
/// <param name="Type">The type that it stands for.</param>
/// <param name="FromFields">Converts the message's fields to a value of that type.</param>
/// <param name="ToFields">Converts a value to the fields of the given message type.</param>
internal sealed record WellKnownMessage(DataType Type, Func<StructValue, Value> FromFields, Func<DataType, Value, StructValue> ToFields)
{
    private const string Package = "google.protobuf.";

    /// <summary>10,000 years, the range that Protobuf allows.</summary>
    private const long MaxDurationSeconds = 315_576_000_000;

    private static readonly DataType TimestampType = new(DataKind.Timestamp) { AssumesUtc = true };
    private static readonly DataType DurationType = DataType.Of(DataKind.Duration);
    private static readonly DataType StringType = DataType.Of(DataKind.String);
    private static readonly DataType DoubleType = DataType.Of(DataKind.Double);

    /// <summary>Finds the conversion for a message. A schema may define its own message under such a name, so the fields must match.</summary>
    public static WellKnownMessage? Find(string fullName, ProtoMessage message)
    {
        if (!fullName.StartsWith(Package, StringComparison.Ordinal))
            return null;
        var signature = Signature(message);
        return (fullName[Package.Length..], signature) switch
        {
            ("Timestamp", "int64 int32") => new(TimestampType, ReadTimestamp, WriteTimestamp),
            ("Duration", "int64 int32") => new(DurationType, ReadDuration, WriteDuration),
            ("FieldMask", "string[]") => new(StringType, ReadFieldMask, WriteFieldMask),
            ("Struct", "Value{}") => Wrapper(DataType.Map(StringType, DataType.Any)),
            ("ListValue", "Value[]") => Wrapper(DataType.Array(DataType.Any)),
            ("Value", "NullValue double string bool Struct ListValue") => new(DataType.Any, ReadJsonValue, WriteJsonValue),
            (var name, _) when name.Equals(signature + "Value", StringComparison.OrdinalIgnoreCase) && ProtoScalars.IsScalar(signature) =>
                Wrapper(ProtobufScalars.Layouts[signature].Type),
            _ => null,
        };
    }

    /// <summary>Lists the field types of a message, in the order of their numbers.</summary>
    public static string Signature(ProtoMessage message)
    {
        static string Suffix(ProtoField field) => field.MapKey is null ? "[]" : "{}";

        var types = message.AllFields.OrderBy(field => field.Number)
            .Select(field => field.Type[(field.Type.LastIndexOf('.') + 1)..] + (field.IsRepeated ? Suffix(field) : ""));
        return string.Join(' ', types);
    }

    private static WellKnownMessage Wrapper(DataType type) => new(type, fields => fields[0], (message, value) =>
        value.IsNull ? throw new DataMismatchException(ScalarConversion.Mismatch(type, value)) : new StructValue(message, value));

    private static long Number(Value field) => field.IsNull ? 0 : field.AsInt64();

    private static Value NonZero(long number) => number == 0 ? Value.Absent : number;

    private static Value ReadTimestamp(StructValue fields)
    {
        var (seconds, nanos) = (Number(fields[0]), Number(fields[1]));
        if (nanos is < 0 or >= Duration.NanosPerSecond)
            throw new DataMismatchException($"a timestamp has {nanos} nanoseconds");
        return InCalendar(new Timestamp(seconds, (int)nanos));
    }

    private static StructValue WriteTimestamp(DataType message, Value value)
    {
        var time = InCalendar(ScalarConversion.Convert(TimestampType, value).AsTimestamp());
        return new StructValue(message, NonZero(time.Seconds), NonZero(time.Nanoseconds));
    }

    private static Timestamp InCalendar(Timestamp time) =>
        time.IsInCalendar ? time : throw new DataMismatchException($"the timestamp {time} is outside the years 1 to 9999");

    private static Value ReadDuration(StructValue fields) =>
        InRange(new Duration(((Int128)Number(fields[0]) * Duration.NanosPerSecond) + Number(fields[1])));

    private static StructValue WriteDuration(DataType message, Value value)
    {
        var duration = InRange(ScalarConversion.Convert(DurationType, value).AsDuration());
        var (seconds, nanos) = Int128.DivRem(duration.TotalNanoseconds, Duration.NanosPerSecond);
        return new StructValue(message, NonZero((long)seconds), NonZero((long)nanos));
    }

    private static Duration InRange(Duration duration) => Int128.Abs(duration.TotalNanoseconds / Duration.NanosPerSecond) <= MaxDurationSeconds
        ? duration
        : throw new DataMismatchException($"the duration {duration} is longer than 10,000 years");

    // Paths are in snake_case on the wire and in lowerCamelCase in JSON. A path that would not convert back is left unchanged.
    private static Value ReadFieldMask(StructValue fields) => string.Join(',', fields[0].AsArray().ToArray()
        .Select(path => path.AsString())
        .Select(path => ToSnakeCase(ProtoJsonNames.Of(path)) == path ? ProtoJsonNames.Of(path) : path));

    private static StructValue WriteFieldMask(DataType message, Value value)
    {
        var paths = ScalarConversion.Convert(StringType, value).AsString().Split(',', StringSplitOptions.RemoveEmptyEntries);
        return new StructValue(message, Value.FromArray([.. paths.Select(path => (Value)ToSnakeCase(path))]));
    }

    private static string ToSnakeCase(string path)
    {
        var snake = new StringBuilder();
        foreach (var character in path)
            _ = char.IsAsciiLetterUpper(character) ? snake.Append('_').Append(char.ToLowerInvariant(character)) : snake.Append(character);
        return snake.ToString();
    }

    private static Value ReadJsonValue(StructValue fields) => fields.Slots.FirstOrDefault(slot => slot.Kind != ValueKind.Absent, Value.Null);

    private static StructValue WriteJsonValue(DataType message, Value value)
    {
        // The field is a double, so a fraction is rounded as in any other double. An integer must stay exact.
        if (value.Kind == ValueKind.Decimal && value.AsDecimal().Scale > 0 && ValueText.TryParse(DoubleType, value.ToString(), out var rounded) is null)
            value = rounded;
        var index = value.Kind switch
        {
            ValueKind.Absent or ValueKind.Null => 0,
            >= ValueKind.Integer and <= ValueKind.Decimal => 1,
            ValueKind.Boolean => 3,
            ValueKind.Map or ValueKind.Struct => 4,
            ValueKind.Array => 5,
            _ => 2,
        };
        return new StructValue(message, [value.IsNull ? Value.Null : value], [index]);
    }
}
