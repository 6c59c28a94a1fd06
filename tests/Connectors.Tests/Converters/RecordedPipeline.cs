using System.Reflection;
using System.Text.Json.Nodes;
using Platform.Connectors.Converters;

namespace Platform.Connectors.Tests.Converters;

/// <summary>Sends recorded inputs through transformations and converters, and compares the results with those of the Java classes.</summary>
internal sealed class RecordedPipeline
{
    private static readonly Dictionary<string, Type> Plugins = typeof(JsonConverter).Assembly.GetExportedTypes()
        .SelectMany(type => type.GetCustomAttributes<PluginAttribute>().SelectMany(plugin => plugin.Aliases.Append(plugin.Name)).Select(name => (name, type)))
        .ToDictionary();

    private readonly List<(Transformation Transformation, RecordPredicate? Predicate, bool Negate)> _steps = [];
    private readonly LocalConverter? _keys;
    private readonly LocalConverter? _values;
    private readonly IHeaderConverter _headers;
    private string _stage = "";

    public RecordedPipeline(Config config)
    {
        foreach (var alias in config.Values.GetValueOrDefault("transforms", "")
            .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            var own = config.WithPrefix($"transforms.{alias}.");
            var transformation = Create<Transformation>(own.Values["type"]);
            transformation.Configure(new PluginContext(own));
            var condition = own.Values.TryGetValue("predicate", out var name) ? config.WithPrefix($"predicates.{name}.") : null;
            var predicate = condition is null ? null : Create<RecordPredicate>(condition.Values["type"]);
            predicate?.Configure(new PluginContext(condition!));
            _steps.Add((transformation, predicate, own.Values.GetValueOrDefault("negate") == "true"));
        }
        _keys = CreateConverter(config, "key.converter");
        _values = CreateConverter(config, "value.converter");
        _headers = CreateConverter(config, "header.converter") ?? (IHeaderConverter)new SimpleHeaderConverter();
    }

    public static bool IsInstalled(string name) => Plugins.ContainsKey(name.Trim());

    public static T Create<T>(string name) => (T)Activator.CreateInstance(Plugins[name.Trim()])!;

    public static Config ConfigOf(JsonNode json) => new(json.AsObject().Select(entry => KeyValuePair.Create(entry.Key, entry.Value?.ToString() ?? "")));

    /// <summary>Replays NAME.jsonl, and returns the cases whose results differ from NAME.expected.jsonl.</summary>
    public static IEnumerable<(string Case, string Expected, string Actual)> Differences(string name)
    {
        var config = new Config();
        foreach (var (input, output) in File.ReadLines(name + ".jsonl").Zip(File.ReadLines(name + ".expected.jsonl")))
        {
            var question = JsonNode.Parse(input)!;
            config = question["config"] is { } changed ? ConfigOf(changed) : config;
            var expected = Print(JsonNode.Parse(output)!);
            var actual = Run(config, question);
            if (expected != actual)
                yield return ((string)question["case"]!, expected, actual);
        }
    }

    private static string Run(Config config, JsonNode question)
    {
        RecordedPipeline? pipeline = null;
        try
        {
            pipeline = new RecordedPipeline(config);
            return pipeline.Run(question["source"] ?? question["sink"]!, isSource: question["source"] is not null);
        }
        catch (ConnectException)
        {
            return pipeline?._stage ?? "CONFIG";
        }
    }

    private static LocalConverter? CreateConverter(Config config, string key)
    {
        var converter = config.Values.TryGetValue(key, out var name) ? Create<LocalConverter>(name) : null;
        converter?.Configure(new PluginContext(config.WithPrefix(key + ".")), key == "key.converter");
        return converter;
    }

    private static JsonNode[] HeadersOf(JsonNode? record) => [.. record?["headers"]?.AsArray().OfType<JsonNode>() ?? []];

    private static SourceRecord RecordOf(JsonNode given) => new()
    {
        Topic = (string?)given["topic"] ?? "t",
        Partition = (int?)given["partition"],
        Timestamp = (long?)given["timestamp"],
        Key = Notation.Data(given["key"]),
        Value = Notation.Data(given["value"]),
        Headers = [.. HeadersOf(given).Select(header => new ConnectHeader((string)header["name"]!, Notation.Data(header)))],
    };

    private static string Print(JsonNode answer)
    {
        if (answer["error"] is { } error)
            return (string)error["stage"]!;
        var wire = answer["wire"];
        var parts = new[] { wire?["key"], wire?["value"] }.Concat(HeadersOf(wire).Select(header => header["bytes"]));
        return answer["record"] is { } record ? Print(RecordOf(record), parts.Select(Notation.Bytes)) : "dropped";
    }

    private static string Print(ConnectRecord record, IEnumerable<ReadOnlyMemory<byte>?> wire) =>
        $"{record.Topic}/{record.Partition}@{record.Timestamp} key {Notation.Print(record.Key)} value {Notation.Print(record.Value)} "
        + string.Concat(record.Headers.Select(header => $"header {header.Name} {Notation.Print(header.Data)} "))
        + string.Join('|', wire.Select(bytes => bytes is { } present ? Encoding.Latin1.GetString(present.Span) : "(null)"));

    private string Run(JsonNode given, bool isSource)
    {
        ConnectRecord? record = isSource ? RecordOf(given) : Consume(given);
        _stage = "TRANSFORMATION";
        foreach (var (transformation, predicate, negate) in _steps)
        {
            if (record is not null && (predicate is null || predicate.Test(record) != negate))
                record = transformation.Apply(record);
        }
        if (record is null)
            return "dropped";
        if (!isSource)
            return Print(record, [null, null]);
        List<ReadOnlyMemory<byte>?> wire =
            [At("KEY_CONVERTER", () => _keys?.Serialize(record.Key)), At("VALUE_CONVERTER", () => _values?.Serialize(record.Value))];
        foreach (var header in record.Headers)
            wire.Add(At("HEADER_CONVERTER", () => _headers.FromConnectHeader(record.Topic, header)) is { } bytes ? bytes : default(ReadOnlyMemory<byte>?));
        return Print(record, wire);
    }

    private SinkRecord Consume(JsonNode given) => new()
    {
        Topic = (string?)given["topic"] ?? "t",
        Partition = (int?)given["partition"] ?? 0,
        Offset = (long?)given["offset"] ?? 0,
        Timestamp = (long?)given["timestamp"],
        Key = At("KEY_CONVERTER", () => _keys?.Deserialize(Notation.Bytes(given["key"])) ?? Notation.Data(given["key"])),
        Value = At("VALUE_CONVERTER", () => _values?.Deserialize(Notation.Bytes(given["value"])) ?? Notation.Data(given["value"])),
        Headers = [.. HeadersOf(given).Select(header => new ConnectHeader(
            (string)header["name"]!, At("HEADER_CONVERTER", () => _headers.ToConnectHeader("t", "", Notation.Bytes(header["bytes"])))))],
    };

    private T At<T>(string stage, Func<T> step)
    {
        _stage = stage;
        return step();
    }
}
