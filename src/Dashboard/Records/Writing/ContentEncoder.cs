using System.Text.Json;
using Platform.Dashboard.Records.Decoding;
using Platform.Serialization.Codecs;
using Platform.Serialization.Registry;
using Platform.Serialization.Values;

namespace Platform.Dashboard.Records.Writing;

/// <summary>Turns what a person typed into the bytes of a key or value.</summary>
/// <param name="schemas">Where schemas come from; null without a registry.</param>
internal sealed class ContentEncoder(SchemaCache? schemas)
{
    /// <summary>The bytes; null for no text.</summary>
    /// <param name="what">Begins each message: key or value.</param>
    /// <param name="content">What was typed.</param>
    /// <param name="cancellation">Gives up.</param>
    /// <exception cref="DraftException">It cannot be written as wanted.</exception>
    public async Task<byte[]?> EncodeAsync(string what, TypedContent content, CancellationToken cancellation)
    {
        if (content.Text is not { } text)
            return null;
        if (content.As != WriteAs.Schema)
            return PlainEncoder.Encode(what, text, content.As);
        if (schemas is null)
            throw new DraftException($"{what}: cannot serialize with a schema because schema.registry.url is not configured");
        try
        {
            var schema = await schemas.ChooseAsync(content.Subject, content.SchemaId, cancellation);
            using var document = JsonDocument.Parse(PlainEncoder.Encode(what, text, WriteAs.Json));
            return SchemaCodec.WithSchemaId(schema.Id, schema.Codec.FromJson(document.RootElement, RecordStyles.Of(schema.Codec)));
        }
        catch (Exception error) when (error is RegistryException or DataMismatchException)
        {
            throw new DraftException($"{what}: {error.Message}", error);
        }
    }
}
