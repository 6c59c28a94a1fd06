using Platform.Dashboard.Features.Schemas;
using Platform.Serialization.Registry;

namespace Platform.Dashboard.Features.Messages;

/// <summary>The latest schema of a topic's keys or values.</summary>
/// <param name="Name">In words, such as "Avro, schema 12".</param>
/// <param name="Text">The schema itself.</param>
public sealed record TopicSchema(string Name, string Text)
{
    /// <summary>Finds the schema of a subject; null when it has none, or the registry does not answer.</summary>
    internal static async Task<TopicSchema?> FindAsync(SchemaCache schemas, string subject)
    {
        try
        {
            var (id, schema) = await schemas.ChooseAsync(subject, null, CancellationToken.None);
            return new TopicSchema($"{schema.Name}, schema {id}", SchemaLayout.Of(schema.Text));
        }
        catch (RegistryException)
        {
            return null;
        }
    }
}
