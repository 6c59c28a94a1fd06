using Platform.Dashboard.Records.Decoding;
using Platform.Serialization.Registry;

namespace Platform.Dashboard.Features.Messages;

/// <summary>The latest schemas of a topic's keys and values. Each is null if its subject does not exist or the registry does not respond.</summary>
internal sealed record TopicSchemas(RegisteredCodec? Key, RegisteredCodec? Value)
{
    public static TopicSchemas None { get; } = new(null, null);

    public static async Task<TopicSchemas> FindAsync(SchemaCache? schemas, string topic)
    {
        if (schemas is null)
            return None;
        var found = await Task.WhenAll(LatestAsync(schemas, $"{topic}-key"), LatestAsync(schemas, $"{topic}-value"));
        return new TopicSchemas(found[0], found[1]);
    }

    private static async Task<RegisteredCodec?> LatestAsync(SchemaCache schemas, string subject)
    {
        try
        {
            return await schemas.ChooseAsync(subject, null, CancellationToken.None);
        }
        catch (RegistryException)
        {
            return null;
        }
    }
}
