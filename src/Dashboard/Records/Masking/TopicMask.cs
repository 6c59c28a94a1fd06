using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Platform.Dashboard.Records.Decoding;

namespace Platform.Dashboard.Records.Masking;

/// <summary>The masking rules of one topic, put over what was decoded.</summary>
internal sealed class TopicMask
{
    private const string Unreadable = "the content is hidden because a masking rule applies and its fields cannot be parsed";

    private static readonly JsonWriterOptions Json = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly IReadOnlyList<MaskingRule> _rules;

    private TopicMask(IReadOnlyList<MaskingRule> rules) => _rules = rules;

    /// <summary>The mask that applies these rules, or null if there are none.</summary>
    public static TopicMask? Of(IEnumerable<MaskingRule> rules) =>
        rules.ToArray() is { Length: > 0 } covering ? new TopicMask(covering) : null;

    /// <summary>True when something of the part is masked, so that its bytes must not be shown.</summary>
    public bool Covers(RecordPart part) => _rules.Any(rule => rule.Field.Part == part);

    /// <summary>Whether a rule masks or removes the header with this name.</summary>
    public bool CoversHeader(string name) => _rules.Any(rule => rule.Field.Part == RecordPart.Header && rule.Field.Header == name);

    /// <summary>What may be seen of a header; null when nothing, not even that it is there.</summary>
    public string? Header(string name, string text)
    {
        var rule = _rules.FirstOrDefault(rule => rule.Field.Part == RecordPart.Header && rule.Field.Header == name);
        return rule is null ? text : rule.Action == MaskAction.Remove ? null : rule.Mask(text);
    }

    /// <summary>What may be seen of a key or value. Memory for it is <paramref name="to"/>.</summary>
    public Decoded Apply(RecordPart part, Decoded content, ArrayBufferWriter<byte> to)
    {
        var rules = _rules.Where(rule => rule.Field.Part == part).ToArray();
        if (rules.Length == 0 || content.Kind == ContentKind.Null)
            return content;
        if (rules.FirstOrDefault(static rule => rule.Field.Steps.Count == 0) is { } whole)
            return Whole(whole, content);
        using var document = content.Kind == ContentKind.Json ? RecordJson.TryParse(content.Bytes) : null;
        if (document?.RootElement.ValueKind is not (JsonValueKind.Object or JsonValueKind.Array))
            return Hide();
        try
        {
            using (var writer = new Utf8JsonWriter(to, Json))
                Write(document.RootElement, [.. rules.Select(static rule => (rule, 0))], writer);
            return content with { Bytes = to.WrittenMemory };
        }
        // Half of an emoji cannot be written again.
        catch (InvalidOperationException)
        {
            return Hide();
        }
    }

    private static Decoded Hide() => new(ContentKind.Text, Encoding.UTF8.GetBytes(MaskingRule.Hidden), "masked", Unreadable);

    private static Decoded Whole(MaskingRule rule, Decoded content) => new(ContentKind.Text, Encoding.UTF8.GetBytes(
        content.Kind == ContentKind.Binary ? MaskingRule.Hidden : rule.Mask(Encoding.UTF8.GetString(content.Bytes.Span))), "masked");

    // Each rule comes with the number of its steps that lead here.
    private static void Write(JsonElement element, (MaskingRule Rule, int At)[] rules, Utf8JsonWriter to)
    {
        if (rules.Length == 0)
            element.WriteTo(to);
        else if (element.ValueKind == JsonValueKind.Object)
            WriteObject(element, rules, to);
        else if (element.ValueKind == JsonValueKind.Array)
            WriteArray(element, rules, to);
        else
            element.WriteTo(to);
    }

    private static void WriteObject(JsonElement element, (MaskingRule Rule, int At)[] rules, Utf8JsonWriter to)
    {
        to.WriteStartObject();
        foreach (var field in element.EnumerateObject())
        {
            var inner = Enter(rules, step => step.Name == field.Name);
            if (Ending(inner) is { Action: MaskAction.Remove })
                continue;
            to.WritePropertyName(field.Name);
            WriteInner(field.Value, inner, to);
        }
        to.WriteEndObject();
    }

    private static void WriteArray(JsonElement element, (MaskingRule Rule, int At)[] rules, Utf8JsonWriter to)
    {
        to.WriteStartArray();
        foreach (var (index, item) in element.EnumerateArray().Index())
        {
            var inner = Enter(rules, step => step.Name is null && (step.Index < 0 || step.Index == index));
            if (Ending(inner) is not { Action: MaskAction.Remove })
                WriteInner(item, inner, to);
        }
        to.WriteEndArray();
    }

    private static void WriteInner(JsonElement element, (MaskingRule Rule, int At)[] rules, Utf8JsonWriter to)
    {
        if (Ending(rules) is not { } rule)
            Write(element, rules, to);
        else if (element.ValueKind is JsonValueKind.Object or JsonValueKind.Array)
            to.WriteStringValue(MaskingRule.Hidden);
        else
            to.WriteStringValue(rule.Mask(RecordJson.TextOf(element)));
    }

    private static (MaskingRule Rule, int At)[] Enter((MaskingRule Rule, int At)[] rules, Func<PathStep, bool> leadsThere) =>
        [.. rules.Where(one => leadsThere(one.Rule.Field.Steps[one.At])).Select(static one => (one.Rule, one.At + 1))];

    private static MaskingRule? Ending((MaskingRule Rule, int At)[] rules) =>
        rules.FirstOrDefault(static one => one.At == one.Rule.Field.Steps.Count).Rule;
}
