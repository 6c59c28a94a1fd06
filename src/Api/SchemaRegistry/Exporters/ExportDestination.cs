using Platform.Api.SchemaRegistry.Registration;
using Platform.Api.SchemaRegistry.Storage;
using Platform.Serialization.Registry;

namespace Platform.Api.SchemaRegistry.Exporters;

/// <summary>The destination did not do what it was asked for; the message says what went wrong.</summary>
internal sealed class ExportException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>
/// Another registry of any make. Schemas come with their ids, which registries take in the mode IMPORT only, so the context that is
/// copied into is set to it.
/// </summary>
internal sealed class ExportDestination : IDisposable
{
    private readonly IReadOnlyList<Uri> _urls;
    private readonly RegistryHttp _http;
    private readonly HashSet<string> _prepared = [];
    private readonly ExporterOptions _options;

    /// <summary>Reads where it is; nothing is asked yet.</summary>
    /// <param name="config">The exporter's own settings.</param>
    /// <param name="options">How long an answer may take, and where to ask at all.</param>
    public ExportDestination(IReadOnlyDictionary<string, string> config, ExporterOptions options)
    {
        _options = options;
        _urls = DestinationConfig.Urls(config);
        // ExporterRun retries, with a backoff of its own.
        _http = new RegistryHttp(DestinationConfig.ClientOptions(config) with { RequestTimeout = options.RequestTimeout, MaxRetries = 0 });
    }

    /// <summary>Asks for what every registry tells, so that a wrong address or password is known before there is anything to
    /// copy.</summary>
    /// <exception cref="ExportException">It did not answer as a registry does, or may not be asked.</exception>
    public async Task GreetAsync(CancellationToken cancellation)
    {
        // An exporter may be older than what the operator allows now.
        if (_options.Problem(_urls) is { } problem)
            throw new ExportException(problem);
        Check(await CallAsync(HttpMethod.Get, "/schemas/types", null, cancellation));
    }

    /// <summary>Does one thing there. It does no harm when it was done before.</summary>
    /// <exception cref="ExportException">It did not.</exception>
    public async Task DoAsync(ExportStep step, CancellationToken cancellation)
    {
        var subject = $"/subjects/{Uri.EscapeDataString(SubjectNames.Spell(step.Subject))}";
        var version = $"{subject}/versions/{step.Version}";
        var config = $"/config/{Uri.EscapeDataString(step.Subject)}";
        await PrepareAsync(SubjectNames.ContextOf(step.Subject), cancellation);
        switch (step.Action)
        {
            case ExportAction.Put or ExportAction.Ensure:
                var known = await CallAsync(HttpMethod.Get,
                    version + (step.Action == ExportAction.Ensure ? "?deleted=true" : ""), null, cancellation);
                if (!Holds(known, step.Schema!))
                    Check(await CallAsync(HttpMethod.Post, $"{subject}/versions", Json(step.Schema!), cancellation));
                break;
            case ExportAction.DeleteVersion:
                CheckGone(await CallAsync(HttpMethod.Delete, version, null, cancellation));
                break;
            case ExportAction.DeleteSubject:
                CheckGone(await CallAsync(HttpMethod.Delete, subject, null, cancellation));
                break;
            case ExportAction.PutConfig:
                var old = await CallAsync(HttpMethod.Get, config, null, cancellation);
                Check(await CallAsync(HttpMethod.Put, config, Json(step.Config!, old), cancellation));
                break;
            case ExportAction.DeleteConfig:
                CheckGone(await CallAsync(HttpMethod.Delete, config, null, cancellation));
                break;
        }
    }

    public void Dispose() => _http.Dispose();

    private async Task PrepareAsync(string context, CancellationToken cancellation)
    {
        if (_prepared.Contains(context))
            return;
        var mode = context.Length == 0 ? "/mode" : $"/mode/{Uri.EscapeDataString($":{context}:")}";
        var now = await CallAsync(HttpMethod.Get, mode + "?defaultToGlobal=true", null, cancellation);
        Check(now);
        if (now.Text("mode") != nameof(RegistryMode.IMPORT))
        {
            // An operator has closed it on purpose.
            if (now.Text("mode") != nameof(RegistryMode.READWRITE))
                throw new ExportException($"{now.Request} returned the mode {now.Text("mode")}, but exporting requires the mode IMPORT");
            var set = await CallAsync(HttpMethod.Put, mode, """{"mode":"IMPORT"}"""u8.ToArray(), cancellation);
            if (!set.IsOk)
                throw new ExportException($"{set.Problem}. "
                    + "Schemas keep their ids only in IMPORT mode: export into a context without other subjects, or set its mode to IMPORT with force=true.");
        }
        _prepared.Add(context);
    }

    private void Check(Answer answer)
    {
        if (answer.IsOk)
            return;
        // The mode may have changed.
        _prepared.Clear();
        throw new ExportException(answer.Problem);
    }

    // Codes from 40401 on say in all ways that there is nothing left to delete.
    private void CheckGone(Answer answer)
    {
        if (answer.Status != StatusCodes.Status404NotFound || answer.ErrorCode < 40400)
            Check(answer);
    }

    private static bool Holds(Answer answer, RegisterSchemaRequest schema) =>
        answer.IsOk && answer.Body.TryGetProperty("id", out var id) && id.TryGetInt32(out var number) && number == schema.Id;

    private static byte[] Json(RegisterSchemaRequest schema) =>
        JsonSerializer.SerializeToUtf8Bytes(schema, SchemaJson.TypeOf<RegisterSchemaRequest>());

    // What is absent would stay as it is. Older registries do not know every setting, so only those that are there are cleared.
    private static byte[] Json(RegistryConfig config, Answer old)
    {
        var members = JsonSerializer.SerializeToElement(config with { Subject = null }, SchemaJson.TypeOf<RegistryConfig>())
            .EnumerateObject().ToDictionary(member => Requested(member.Name), member => member.Value);
        if (old.IsOk)
        {
            foreach (var member in old.Body.EnumerateObject())
                members.TryAdd(Requested(member.Name), JsonElement.Parse("null"));
        }
        return JsonSerializer.SerializeToUtf8Bytes(members, SchemaJson.TypeOf<Dictionary<string, JsonElement>>());
    }

    private static string Requested(string name) => name == "compatibilityLevel" ? "compatibility" : name;

    private async Task<Answer> CallAsync(HttpMethod method, string path, byte[]? body, CancellationToken cancellation)
    {
        try
        {
            var response = await _http.SendAsync(method, path.TrimStart('/'), body, cancellation);
            return new Answer($"{method} {path} at {response.Url}", response.Status, Parse(response.Body));
        }
        catch (RegistryException error)
        {
            throw new ExportException(error.Message, error);
        }
    }

    private static JsonElement Parse(byte[] body)
    {
        try
        {
            return JsonElement.Parse(body);
        }
        catch (JsonException)
        {
            return default;
        }
    }

    private sealed record Answer(string Request, int Status, JsonElement Body)
    {
        public bool IsOk => Status is >= 200 and < 300;

        public int ErrorCode => Body.ValueKind == JsonValueKind.Object && Body.TryGetProperty("error_code", out var code)
            && code.TryGetInt32(out var number) ? number : 0;

        public string Problem => $"{Request} returned {(ErrorCode > 0 ? ErrorCode : Status)}: {Text("message") ?? "no reason"}";

        public string? Text(string name) => Body.ValueKind == JsonValueKind.Object && Body.TryGetProperty(name, out var value)
            && value.ValueKind == JsonValueKind.String ? value.GetString() : null;
    }
}
