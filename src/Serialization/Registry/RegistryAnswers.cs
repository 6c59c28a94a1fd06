using System.Text.Json.Serialization;

namespace Platform.Serialization.Registry;

/// <summary>A schema as a registry answers it. What an answer leaves out has its usual meaning.</summary>
internal sealed record RegistrySchema(
    string Schema, string? SchemaType, IReadOnlyList<RegistryReference>? References, string? Subject, int? Id,
    int? Version);

/// <summary>A schema of another subject that a schema uses.</summary>
internal sealed record RegistryReference(string? Name, string Subject, int Version);

/// <summary>An error of a registry.</summary>
internal sealed record RegistryError([property: JsonPropertyName("error_code")] int Code, string? Message);

/// <summary>A version of a subject.</summary>
internal sealed record SubjectVersion(string Subject, int Version);

/// <summary>A schema to check or to register.</summary>
internal sealed record SchemaDraft(string Schema, string SchemaType, IReadOnlyList<RegistryReference> References);

/// <summary>What a registration is answered with.</summary>
internal sealed record RegisteredSchema(int Id);

/// <summary>Settings of a subject or of all: answers say the level by another name than changes.</summary>
internal sealed record RegistryConfig(
    [property: JsonPropertyName("compatibilityLevel"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Level,
    [property: JsonPropertyName("compatibility"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? NewLevel);

/// <summary>Whether a schema is compatible.</summary>
internal sealed record CompatibilityAnswer(
    [property: JsonPropertyName("is_compatible")] bool IsCompatible, IReadOnlyList<string>? Messages,
    IReadOnlyList<CompatibilityReason>? Reasons);

/// <summary>Why it is not, in fields. Only Platform's registry says it so.</summary>
internal sealed record CompatibilityReason(
    string ErrorType, string? Pointer, string Explanation, string? Fix, int? Version);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(RegistrySchema))]
[JsonSerializable(typeof(RegistryError))]
[JsonSerializable(typeof(IReadOnlyList<RegistrySchema>), TypeInfoPropertyName = "Schemas")]
[JsonSerializable(typeof(IReadOnlyList<SubjectVersion>), TypeInfoPropertyName = "SubjectVersions")]
[JsonSerializable(typeof(IReadOnlyList<string>), TypeInfoPropertyName = "Names")]
[JsonSerializable(typeof(IReadOnlyList<int>), TypeInfoPropertyName = "Numbers")]
[JsonSerializable(typeof(int))]
[JsonSerializable(typeof(RegistryConfig))]
[JsonSerializable(typeof(SchemaDraft))]
[JsonSerializable(typeof(RegisteredSchema))]
[JsonSerializable(typeof(CompatibilityAnswer))]
internal sealed partial class RegistryJson : JsonSerializerContext;
