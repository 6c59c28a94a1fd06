using System.Globalization;
using Platform.Protocol.Records;
using Platform.Serialization.Registry;
using Platform.Serialization.Schemas;

namespace Platform.Commands.Schemas;

/// <summary>`platform schemas`: the subjects of a schema registry.</summary>
internal static class SchemasCommand
{
    private const string Latest = "latest";

    private static readonly Argument<string> Subject = new("subject") { Description = "Name of the subject, such as orders-value." };
    private static readonly Argument<string?> OptionalSubject = new("subject") { Description = "Name of the subject.", Arity = ArgumentArity.ZeroOrOne };
    private static readonly Argument<string> File = new("file") { Description = "The schema file, or - for standard input." };
    private static readonly Option<string?> Version = new("--version") { Description = $"A version number, or {Latest}." };
    private static readonly Option<int?> Id = new("--id") { Description = "A schema id, instead of a subject." };
    private static readonly Option<bool> Deleted = new("--deleted") { Description = "Include soft-deleted versions." };
    private static readonly Option<bool> Normalize = new("--normalize") { Description = "Normalize the schema." };
    private static readonly Option<bool> Permanent = new("--permanent") { Description = "Delete permanently. Records that use the schema become unreadable." };

    private static readonly Option<string?> Type = new("--type")
    {
        Description = "avro, protobuf or json. Default: detected from the file's extension or content.",
        CompletionSources = { "avro", "protobuf", "json" },
    };

    private static readonly Option<string[]> Reference = new("--reference")
    {
        Description = "An imported schema, as NAME=SUBJECT:VERSION; may be repeated.",
    };

    /// <summary>The noun with its verbs.</summary>
    public static Command Create() => new("schemas", "List, get, register, check and delete schemas in the schema registry.")
    {
        ClientCommand.ForRegistry("list", "List the latest version of each subject, or all versions of one.", ListAsync, OptionalSubject, Deleted),
        ClientCommand.ForRegistry("get", "Print a schema. The default is the latest version.", GetAsync, OptionalSubject, Version, Id, Deleted),
        ClientCommand.ForRegistry("register", "Register a schema as the next version of a subject.", RegisterAsync, Subject, File, Type, Reference, Normalize),
        ClientCommand.ForRegistry(
            "check", "Check a schema's compatibility with a subject. The exit code is 1 if it fails.", CheckAsync, Subject, File, Type, Reference, Version),
        ClientCommand.ForRegistry("delete", "Soft-delete a subject, or one of its versions.", DeleteAsync, Subject, Version, Permanent),
    };

    private static async Task ListAsync(SchemaRegistryClient registry, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var includeDeleted = parsed.GetValue(Deleted);
        var schemas = new List<RegistrySchema>();
        if (parsed.GetValue(OptionalSubject) is { } subject)
        {
            foreach (var version in await registry.ListVersionsAsync(subject, includeDeleted, cancellation))
                schemas.Add(await registry.GetSchemaAsync(subject, version, includeDeleted, cancellation));
        }
        else
        {
            schemas.AddRange(await registry.ListLatestSchemasAsync(includeDeleted, cancellation));
        }
        var rows = schemas.OrderBy(schema => schema.Subject, StringComparer.Ordinal)
            .Select(schema => new { schema.Subject, schema.Version, schema.Id, SchemaType = SchemaTypes.OrDefault(schema.SchemaType) }).ToList();
        output.Rows(rows, ("SUBJECT", row => row.Subject), ("VERSION", row => row.Version), ("ID", row => row.Id), ("TYPE", row => row.SchemaType));
    }

    private static async Task GetAsync(SchemaRegistryClient registry, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var subject = parsed.GetValue(OptionalSubject);
        var id = parsed.GetValue(Id);
        if (subject is null == id is null)
            throw new CommandException($"specify either a subject or {Id.Name}");
        parsed.Require(subject is not null, "a subject", Version, Deleted);
        var schema = subject is null
            ? await registry.GetSchemaAsync(new SchemaTag(id, null), cancellation: cancellation)
            : await registry.GetSchemaAsync(subject, VersionOf(parsed), parsed.GetValue(Deleted), cancellation);
        if (output.IsJson)
            Output.Json(schema with { Id = schema.Id ?? id, SchemaType = SchemaTypes.OrDefault(schema.SchemaType), References = schema.References ?? [] });
        else if (Console.IsOutputRedirected)
            Console.WriteLine(schema.Schema.TrimEnd());
        else
            Output.Line(schema.Schema.TrimEnd().ReplaceLineEndings("\n"));
    }

    private static async Task RegisterAsync(SchemaRegistryClient registry, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var subject = parsed.GetValue(Subject)!;
        var draft = await ReadDraftAsync(parsed, cancellation);
        var id = await registry.RegisterAsync(subject, draft, parsed.GetValue(Normalize), cancellation);
        var version = (await registry.LookupAsync(subject, draft, parsed.GetValue(Normalize), cancellation))?.Version;
        var name = version is null ? subject : $"{subject} version {version}";
        output.Done($"registered {name} with id {id}", new { Subject = subject, Version = version, Id = id });
    }

    private static async Task CheckAsync(SchemaRegistryClient registry, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var subject = parsed.GetValue(Subject)!;
        var draft = await ReadDraftAsync(parsed, cancellation);
        var version = await ResolveVersionAsync(registry, parsed, includeDeleted: false, cancellation);
        var result = await registry.CheckCompatibilityAsync(subject, draft, version, cancellation);
        var problems = result.Reasons is { Count: > 0 } reasons
            ? reasons.Select(reason => $"{reason.Explanation} {reason.Fix}".TrimEnd()).ToList()
            : result.Messages ?? [];
        if (output.IsJson)
            Output.Json(new { Subject = subject, result.IsCompatible, Problems = problems });
        else if (result.IsCompatible)
            Output.Line($"the schema is compatible with {subject}");
        if (!result.IsCompatible)
            throw new UnfinishedException($"the schema is incompatible with {subject}{string.Concat(problems.Select(problem => $"\n  {problem}"))}");
    }

    private static async Task DeleteAsync(SchemaRegistryClient registry, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var subject = parsed.GetValue(Subject)!;
        var isPermanent = parsed.GetValue(Permanent);
        var version = await ResolveVersionAsync(registry, parsed, includeDeleted: isPermanent, cancellation);
        IReadOnlyList<int> versions = [];
        try
        {
            versions = await DeleteOnceAsync(permanent: false);
        }
        catch (RegistryException error) when (isPermanent && error.IsNotFound)
        {
            // Already soft-deleted, which the registry requires first. If it never existed, the permanent delete reports that.
        }
        if (isPermanent)
            versions = await DeleteOnceAsync(permanent: true);
        output.Done($"{(isPermanent ? "permanently deleted" : "soft-deleted")} {subject} version {string.Join(", ", versions)}",
            new { Subject = subject, Versions = versions, Permanent = isPermanent });

        async Task<IReadOnlyList<int>> DeleteOnceAsync(bool permanent)
        {
            if (version is null)
                return await registry.DeleteSubjectAsync(subject, permanent, cancellation);
            await registry.DeleteVersionAsync(subject, version.Value, permanent, cancellation);
            return [version.Value];
        }
    }

    // For check and delete, no version means the whole subject, so "latest" must become a number.
    private static async Task<int?> ResolveVersionAsync(SchemaRegistryClient registry, ParseResult parsed, bool includeDeleted, CancellationToken cancellation)
    {
        if (parsed.GetValue(Version) != Latest)
            return VersionOf(parsed);
        return (await registry.ListVersionsAsync(parsed.GetValue(Subject)!, includeDeleted, cancellation)).Max();
    }

    private static int? VersionOf(ParseResult parsed)
    {
        var text = parsed.GetValue(Version);
        if (text is null or Latest)
            return null;
        return ParseVersion(text) ?? throw new CommandException($"{Version.Name} takes a positive number or {Latest}, not '{text}'");
    }

    private static int? ParseVersion(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var version) && version > 0 ? version : null;

    private static async Task<SchemaDraft> ReadDraftAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var path = parsed.GetValue(File)!;
        var references = Array.ConvertAll(parsed.GetValue(Reference) ?? [], ParseReference);
        var text = await SchemaFile.ReadAsync(path, cancellation);
        var type = parsed.GetValue(Type)?.ToUpperInvariant() ?? SchemaFile.DetectType(path, text);
        if (type is null)
            throw new CommandException($"cannot detect the schema type of {path}. Specify {Type.Name} avro, protobuf or json");
        if (!SchemaTypes.Supported.Contains(type))
            throw new CommandException($"{Type.Name} takes avro, protobuf or json, not '{parsed.GetValue(Type)}'");
        return new SchemaDraft(text, type, references);
    }

    // Names may be URLs, and subjects in a context contain colons.
    private static RegistryReference ParseReference(string text)
    {
        var equals = text.LastIndexOf('=');
        var colon = text.LastIndexOf(':');
        if (equals < 1 || colon < equals + 2 || ParseVersion(text[(colon + 1)..]) is not { } version)
            throw new CommandException($"{Reference.Name} takes NAME=SUBJECT:VERSION, such as shop.Money=money:1, not '{text}'");
        return new RegistryReference(text[..equals], text[(equals + 1)..colon], version);
    }
}
