using System.Text.Json.Nodes;
using Platform.Serialization.Schemas;

namespace Platform.Connectors.Links;

/// <summary>One version of a subject, with all the fields that the registry has sent.</summary>
internal sealed record SchemaVersion(JsonObject Json)
{
    public const string DisplacedPrefix = "_link-id-";

    public string Subject { get; } = (string?)Json["subject"] ?? "";

    public int Number { get; } = (int?)Json["version"] ?? 0;

    public int Id { get; } = (int?)Json["id"] ?? 0;

    /// <summary>The start of the subject that names its context, such as :.staging:; empty for the default.</summary>
    public string Context =>
        Subject.StartsWith(":.", StringComparison.Ordinal) ? Subject[..(Subject.IndexOf(':', 2) + 1)] : "";

    /// <summary>An id is unique only in its context.</summary>
    public (string Context, int Id) Key => (Context, Id);

    /// <summary>Whether a link has registered this version to reserve ids. No record uses it.</summary>
    public bool IsReservation => Subject == Context + ReservedIds.Subject;

    /// <summary>Whether this is the result of <see cref="Displace"/>.</summary>
    public bool IsDisplaced { get; private init; }

    /// <summary>The subjects and versions that this schema imports.</summary>
    public IEnumerable<(string Subject, int Number)> References =>
        from reference in Json["references"]?.AsArray() ?? []
        let subject = (string?)reference["subject"] ?? ""
        select (subject.StartsWith(':') ? subject : Context + subject, (int?)reference["version"] ?? 0);

    /// <summary>The fields that decide how a record is decoded.</summary>
    public string Content => string.Join('\n', (string?)Json["schemaType"] ?? "AVRO", (string?)Json["schema"],
        Json["references"]?.ToJsonString() ?? "[]");

    /// <summary>The same schema and id under a subject of its own, for a target whose subject has diverged.</summary>
    public SchemaVersion Displace()
    {
        var json = Json.DeepClone().AsObject();
        json["subject"] = $"{Context}{DisplacedPrefix}{Id}";
        json["version"] = 1;
        return new(json) { IsDisplaced = true };
    }

    public JsonObject With(string[] fields) =>
        new(fields.Where(Json.ContainsKey).Select(name => KeyValuePair.Create(name, Json[name]?.DeepClone())));
}
