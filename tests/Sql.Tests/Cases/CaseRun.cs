using System.Text.Json;
using Platform.Serialization.Registry;
using Platform.Sql.Catalog;
using Platform.Sql.Planning;
using Platform.Sql.Syntax;
using Platform.Sql.Tests.Formats;
using Platform.Sql.Tests.Planning;
using Platform.Sql.Types;

namespace Platform.Sql.Tests.Cases;

/// <summary>Runs a published case in one format, and throws if the outcome is not the expected one.</summary>
internal sealed class CaseRun : IDisposable
{
    private const int DefaultPartitions = 4;

    private static readonly string[] IgnoredProperties =
        ["use.exact.numeric", "new.query.planner", "__emit.interval", "topology.optimization", "default.timestamp.extractor", "ksql.sink.", "legacy"];

    private readonly PublishedCase _case;
    private readonly string _format;
    private readonly FakeRegistry _registry = new();
    private readonly LocalSqlService _sql;
    private readonly CaseTopics _topics;
    private readonly List<JsonElement> _unregistered;
    private readonly List<LocalResult> _answers = [];
    private bool _hasWrittenInputs;

    public CaseRun(PublishedCase published, string format)
    {
        _case = published;
        _format = format;
        _sql = new(_registry.Client);
        _unregistered = published.Json.Items("topics");
        var exactness = published.Json.Field("properties")?.Text("use.exact.numeric.comparison");
        _topics = new(_sql, _registry, comparesExactly: !"false".Equals(exactness, StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>The likely reason for a wrong result.</summary>
    public string? FirstLoggedError => _sql.Errors.FirstOrDefault()?.Message ?? _sql.Skipped.FirstOrDefault()?.Reason;

    public async Task RunAsync()
    {
        Prepare();
        var statements = _case.Json.Items("statements").ConvertAll(text => WithFormat(text.GetString()!));
        if (_case.ExpectsRejection)
        {
            await ExpectRejectionAsync(statements);
            return;
        }

        foreach (var statement in statements)
            await ExecuteAsync(statement);
        await WriteInputsAsync();
        await _topics.CheckAsync(_case.Json.Items("outputs"));
        foreach (var source in _case.Json.Field("post")?.Items("sources") ?? [])
            ExpectedSources.Check(source, _sql.Catalog, _format);
        foreach (var (lines, answer) in _case.Json.Items("responses").Select(response => response.Field("query")).OfType<JsonElement>().Zip(_answers))
            ExpectedAnswers.Check(lines, answer);
    }

    public void Dispose() => _registry.Dispose();

    private string WithFormat(string text) => text.Replace("{FORMAT}", _format, StringComparison.Ordinal);

    private void Prepare()
    {
        foreach (var property in _case.Json.Field("properties")?.EnumerateObject().ToList() ?? [])
        {
            if (!IgnoredProperties.Any(ignored => property.Name.Contains(ignored, StringComparison.Ordinal)))
                _sql.Settings = _sql.Settings.With(property.Name, property.Value.ToString());
        }
        foreach (var topic in _case.Json.Items("topics"))
        {
            var name = topic.Text("name")!;
            _sql.Topics[name] = new(name, topic.Field("partitions")?.GetInt32() ?? 1, topic.Field("replicas")?.GetInt16() ?? 1, null);
        }
    }

    private async Task ExpectRejectionAsync(List<string> statements)
    {
        foreach (var statement in statements.SkipLast(1))
            await ExecuteAsync(statement);
        try
        {
            if (!_sql.TryPlanBounded(statements[^1]))
                await ExecuteAsync(statements[^1]);
        }
        catch (SqlException)
        {
            return;
        }
        throw new CaseFailedException("The last statement is accepted.");
    }

    private async Task ExecuteAsync(string text)
    {
        var statement = _sql.Parse(text);
        if (statement is SelectStatement)
        {
            await WriteInputsAsync();
            _answers.Add(await _sql.SelectAsync(text));
            return;
        }

        // The cases number schemas in the order in which statements first need them.
        var topic = statement is CreateSource create ? CreateTopic(create) : null;
        var needsAll = topic is null || text.Contains("SCHEMA_ID", StringComparison.OrdinalIgnoreCase);
        foreach (var listed in _unregistered.FindAll(listed => needsAll || listed.Text("name") == topic))
        {
            _unregistered.Remove(listed);
            Register(listed, "key");
            Register(listed, "value");
        }
        await _sql.ExecuteAsync(text);
    }

    private string? CreateTopic(CreateSource create)
    {
        string? ValueOf(string name) => create.Properties.FirstOrDefault(property => property.Name.Equals(name, StringComparison.OrdinalIgnoreCase))?.Value;

        if (ValueOf("KAFKA_TOPIC") is not { } topic)
            return null;
        var isListed = _unregistered.Exists(listed => listed.Text("name") == topic && listed.Field("partitions") is not null);
        if (!isListed && int.TryParse(ValueOf("PARTITIONS"), out var partitions))
            _sql.Topics[topic] = new(topic, partitions, null, null);
        _sql.Topics.TryAdd(topic, new(topic, DefaultPartitions, null, null));
        return topic;
    }

    private void Register(JsonElement topic, string part)
    {
        if (topic.Field($"{part}Schema") is not { } schema)
            return;
        var references = topic.Items($"{part}SchemaReferences").ConvertAll(reference =>
        {
            var name = reference.Text("name")!;
            _registry.Register(name, DraftOf(reference.GetProperty("schema"), reference.Text("format"), []));
            return new RegistryReference(name, name, 1);
        });
        var draft = DraftOf(schema, topic.Text($"{part}Format"), references);
        _registry.Register($"{topic.Text("name")}-{part}", draft, topic.Field($"{part}SchemaId")?.GetInt32());
    }

    private SchemaDraft DraftOf(JsonElement schema, string? format, List<RegistryReference> imports) => WithFormat(format ?? "AVRO").ToUpperInvariant() switch
    {
        "PROTOBUF" or "PROTOBUF_NOSR" => new(schema.ToString(), "PROTOBUF", imports),
        "JSON" or "JSON_SR" => new(schema.GetRawText(), "JSON", imports),
        _ => new(schema.GetRawText(), "AVRO", imports),
    };

    private async Task WriteInputsAsync()
    {
        if (_hasWrittenInputs)
            return;
        _hasWrittenInputs = true;
        foreach (var record in _case.Json.Items("inputs"))
            await _topics.WriteAsync(record, isPartitioned: _case.IsHttp);
    }
}
