using System.Buffers;
using System.Text.Encodings.Web;
using Platform.Api.Http;
using Platform.Api.Serialization;
using Platform.Client.Consuming;
using Platform.Protocol.Records;
using Platform.Serialization.Values;

namespace Platform.Api.RestProxy.V3.Consume.Viewer;

/// <summary>Writes records as a viewer of messages reads them.</summary>
/// <param name="output">Where to.</param>
/// <param name="serializer">Decodes what was written with a schema.</param>
/// <param name="isRaw">Nothing is decoded: the viewer does it.</param>
/// <param name="maxBytes">A longer key or value is left out.</param>
internal sealed class ViewWriter(IBufferWriter<byte> output, SchemaSerializer serializer, bool isRaw, int maxBytes) : IDisposable
{
    private readonly ArrayBufferWriter<byte> _decoded = new();

    private readonly Utf8JsonWriter _json = new(output, new JsonWriterOptions
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        SkipValidation = true,
    });

    public void Begin(string clusterId, string topic)
    {
        _json.WriteStartObject();
        _json.WriteString("cluster_id"u8, clusterId);
        _json.WriteString("topic_name"u8, topic);
        _json.WriteStartArray("partition_data_list"u8);
    }

    public void Write(int partition, long nextOffset, IReadOnlyList<ConsumeResult> records)
    {
        _json.WriteStartObject();
        _json.WriteNumber("partition_id"u8, partition);
        _json.WriteNumber("next_offset"u8, nextOffset);
        _json.WriteStartArray("records"u8);
        foreach (var record in records)
            Write(record);
        _json.WriteEndArray();
        _json.WriteEndObject();
    }

    public void End()
    {
        _json.WriteEndArray();
        _json.WriteEndObject();
        _json.Flush();
    }

    public void Dispose() => _json.Dispose();

    private void Write(in ConsumeResult record)
    {
        _json.WriteStartObject();
        _json.WriteNumber("partition_id"u8, record.TopicPartition.Partition);
        _json.WriteNumber("offset"u8, record.Offset);
        _json.WriteNumber("timestamp"u8, record.Timestamp);
        _json.WriteString("timestamp_type"u8,
            record.TimestampType == TimestampType.LogAppendTime ? "LOG_APPEND_TIME"u8 : "CREATE_TIME"u8);
        _json.WriteHeaders(record.Headers, "key"u8);
        WriteData("key"u8, "key_decoding_error"u8, record.Key, record.Headers, SchemaTag.KeyHeader);
        WriteData("value"u8, "value_decoding_error"u8, record.Value, record.Headers, SchemaTag.ValueHeader);
        _json.WriteStartObject("exceeded_fields"u8);
        _json.WriteBoolean("key"u8, record.Key?.Length > maxBytes);
        _json.WriteBoolean("value"u8, record.Value?.Length > maxBytes);
        _json.WriteEndObject();
        _json.WriteEndObject();
    }

    private void WriteData(ReadOnlySpan<byte> name, ReadOnlySpan<byte> errorName, ReadOnlyMemory<byte>? data,
        RecordHeaders headers, string schemaHeader)
    {
        _json.WritePropertyName(name);
        if (data is not { } bytes || bytes.Length > maxBytes)
        {
            _json.WriteNullValue();
            return;
        }
        if (!isRaw && serializer.Find(bytes, headers, schemaHeader) is { } written)
        {
            if (WhyNotDecoded(written) is not { } error)
            {
                _json.WriteRawValue(_decoded.WrittenSpan, skipInputValidation: true);
                return;
            }
            WriteRaw(bytes.Span);
            _json.WriteString(errorName, error);
            return;
        }
        switch (isRaw ? RecordFormat.Binary : RecordFormat.Auto.For(bytes.Span))
        {
            case RecordFormat.Json:
                _json.WriteRawValue(bytes.Span, skipInputValidation: true);
                break;
            case RecordFormat.String:
                _json.WriteStringValue(bytes.Span);
                break;
            default:
                WriteRaw(bytes.Span);
                break;
        }
    }

    private string? WhyNotDecoded(WrittenData written)
    {
        _decoded.ResetWrittenCount();
        try
        {
            using var writer = new Utf8JsonWriter(_decoded);
            serializer.Deserialize(written, writer);
            return null;
        }
        catch (Exception error) when (error is DataMismatchException or ProblemException)
        {
            return $"Schema {written.Schema.Id}: {error.Message}";
        }
    }

    private void WriteRaw(ReadOnlySpan<byte> data)
    {
        _json.WriteStartObject();
        _json.WriteBase64String("__raw__"u8, data);
        _json.WriteEndObject();
    }
}
