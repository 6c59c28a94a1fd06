using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;
using Platform.Serialization.Languages;
using Platform.Serialization.Schemas;

namespace Platform.Api.Hosting;

/// <summary>Describes the request types of Platform.Serialization. The OpenAPI generator skips internal types of other assemblies.</summary>
internal static class SchemaTypeDescriptions
{
    private static readonly Dictionary<Type, string> Descriptions = new()
    {
        [typeof(Rule)] = "A rule of a data contract. The default kind is TRANSFORM, and the default mode is WRITEREAD.",
        [typeof(RuleSet)] = "Rules that serializers apply to data. The registry stores them but does not run them.",
        [typeof(SchemaEntity)] = "A record or a field of a schema, by its path.",
        [typeof(SchemaMetadata)] = "The tags and properties of a schema, and the names of the properties that are secret.",
        [typeof(SchemaReference)] = "A schema of another subject that this schema uses. Version -1 is the latest.",
        [typeof(SchemaTags)] = "The tags of one part of a schema.",
    };

    public static Task AddAsync(OpenApiSchema schema, OpenApiSchemaTransformerContext context, CancellationToken cancellation)
    {
        schema.Description ??= Descriptions.GetValueOrDefault(context.JsonTypeInfo.Type);
        return Task.CompletedTask;
    }
}
