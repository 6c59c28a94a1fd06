using System.Text.Json.Serialization;

namespace Platform.Api.RestProxy.Queues.State;

/// <summary>The state of an unfinished message. The numbers are stored.</summary>
internal enum MessageState : byte
{
    /// <summary>It can be delivered once it is due.</summary>
    Waiting = 0,

    /// <summary>A worker holds it until it is due.</summary>
    InFlight = 1,

    /// <summary>The webhook's pusher holds it for as long as that pusher owns the webhook.</summary>
    Pushing = 2,

    /// <summary>A worker rejected it. In this and the next states, its dead letter is still to be written.</summary>
    Rejected = 3,

    /// <summary>Its last attempt failed.</summary>
    Exhausted = 4,

    /// <summary>Its record is no longer in the log.</summary>
    RecordDeleted = 5,
}

/// <summary>A record that has left the share group and is not finished. The payload stays in its topic.</summary>
/// <param name="Partition">The partition of the record.</param>
/// <param name="Offset">The offset of the record.</param>
/// <param name="TimestampMs">Tells the record from one at the same offset of a topic that was created again.</param>
[JsonConverter(typeof(QueueMessageConverter))]
internal readonly record struct QueueMessage(int Partition, long Offset, long TimestampMs)
{
    /// <summary>Unique in the queue, and new for each delivery, so that an old receipt matches nothing.</summary>
    public long Id { get; init; }

    /// <summary>The time from which any proxy may claim the message.</summary>
    public long DueMs { get; init; }

    /// <summary>Deliveries so far, including a current one.</summary>
    public short Attempts { get; init; }

    public MessageState State { get; init; }

    /// <summary>The offset of the dead letter from which the message was redriven, or -1.</summary>
    public long LetterOffset { get; init; } = -1;

    /// <summary>The error for the dead letter. Null unless <see cref="IsDead"/>.</summary>
    public string? Error { get; init; }

    public bool IsRedriven => LetterOffset >= 0;

    public bool IsHeld => State is MessageState.InFlight or MessageState.Pushing;

    public bool IsDead => State >= MessageState.Rejected;
}

/// <summary>Stores a message as an array, because a snapshot can have millions of them.</summary>
internal sealed class QueueMessageConverter : JsonConverter<QueueMessage>
{
    public override QueueMessage Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        var message = new QueueMessage((int)Next(ref reader), Next(ref reader), Next(ref reader))
        {
            LetterOffset = Next(ref reader),
        };
        reader.Read();
        if (reader.TokenType == JsonTokenType.EndArray)
            return message;
        message = message with
        {
            Error = reader.GetString(),
            Id = Next(ref reader),
            DueMs = Next(ref reader),
            Attempts = (short)Next(ref reader),
            State = (MessageState)Next(ref reader),
        };
        reader.Read();
        return message;
    }

    public override void Write(Utf8JsonWriter writer, QueueMessage value, JsonSerializerOptions options)
    {
        writer.WriteStartArray();
        writer.WriteNumberValue(value.Partition);
        writer.WriteNumberValue(value.Offset);
        writer.WriteNumberValue(value.TimestampMs);
        writer.WriteNumberValue(value.LetterOffset);
        // A message has only its location until the queue admits it.
        if (value.Id != 0)
        {
            writer.WriteStringValue(value.Error);
            writer.WriteNumberValue(value.Id);
            writer.WriteNumberValue(value.DueMs);
            writer.WriteNumberValue(value.Attempts);
            writer.WriteNumberValue((byte)value.State);
        }
        writer.WriteEndArray();
    }

    private static long Next(ref Utf8JsonReader reader)
    {
        reader.Read();
        return reader.GetInt64();
    }
}
