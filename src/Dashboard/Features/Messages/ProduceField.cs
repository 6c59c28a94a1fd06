using Platform.Dashboard.Records.Writing;
using Platform.Serialization.Registry;

namespace Platform.Dashboard.Features.Messages;

/// <summary>The state of the key or the value in the produce form. The text that the user types stays in the browser.</summary>
/// <param name="part">"key" or "value".</param>
internal sealed class ProduceField(string part)
{
    private static readonly (string, string)[] PlainFormats =
    [
        (nameof(WriteAs.Text), "String"), (nameof(WriteAs.Json), "JSON"), (nameof(WriteAs.Int32), "Int32"), (nameof(WriteAs.Int64), "Int64"),
        (nameof(WriteAs.Double), "Double"), (nameof(WriteAs.Uuid), "UUID"), (nameof(WriteAs.Hex), "Bytes (hex)"),
    ];

    private ContentCopy? _copy;
    private WriteAs? _chosen;

    /// <summary>The latest schema of the destination topic.</summary>
    public RegisteredCodec? Schema
    {
        get;
        set
        {
            field = value;
            if (value is null && _chosen == WriteAs.Schema)
                _chosen = null;
        }
    }

    /// <summary>The default for a new message is the topic's schema, because plain text in such a topic breaks its consumers.</summary>
    public WriteAs Format => _chosen ?? _copy?.Format ?? (Schema is null ? WriteAs.Text : WriteAs.Schema);

    /// <summary>The text that the server last put into the field.</summary>
    public string? Prefill { get; private set; }

    /// <summary>The key of the field's element. Blazor does not resend an unchanged value, so each prefill needs a new element.</summary>
    public int Version { get; private set; }

    public IEnumerable<(string, string)> Formats
    {
        get
        {
            if (_copy?.SchemaName is { } original)
                yield return (nameof(WriteAs.OriginalSchema), $"{original} (original)");
            if (Schema is { } latest)
                yield return (nameof(WriteAs.Schema), $"{latest.FormatName}, schema {latest.Id} (latest)");
            foreach (var format in PlainFormats)
                yield return format;
        }
    }

    /// <summary>A warning if a copy would be produced to a topic whose consumers expect another schema.</summary>
    public string? SchemaNotice => _copy?.Text is null || Schema is null || Format == WriteAs.Schema
        || (Format == WriteAs.OriginalSchema && _copy.SchemaId == Schema.Id)
        ? null : $"The latest {part} schema of the destination topic is schema {Schema.Id}. Select it as the {part} format to serialize with it.";

    public void ChooseFormat(string name) => _chosen = Enum.Parse<WriteAs>(name);

    public void StartFrom(ContentCopy copy)
    {
        _copy = copy;
        Fill(copy.Text);
    }

    /// <summary>Fills the field with a sample for <see cref="Schema"/>. Returns a message if the sample is missing or needs editing.</summary>
    public string? FillWithSample(DateTimeOffset now, bool isIndented)
    {
        if (Schema is null)
            return null;
        var sample = SchemaSample.Of(Schema, now, isIndented);
        if (sample.Json is null)
            return $"Could not generate a sample {part}: {sample.Problem}.";
        _chosen = WriteAs.Schema;
        Fill(sample.Json);
        return sample.Problem is null ? null : $"Edit the sample {part} before you produce it: {sample.Problem}.";
    }

    public TypedContent Content(string? text, string topic) => new(text, Format, $"{topic}-{part}");

    private void Fill(string? text)
    {
        Prefill = text;
        Version++;
    }
}
