using Platform.Api.Http;
using Platform.Api.Serialization;
using Platform.Serialization.Schemas;

namespace Platform.Api.RestProxy;

/// <summary>Schemas that come with records as text.</summary>
internal static class SchemaRegistrations
{
    private const int SerializationFailed = 42207;

    /// <summary>As <see cref="SchemaSerializer.RegisterAsync"/>, in the codes of the proxy: a conflict is the registry's word for a
    /// schema that does not fit its subject, and clients of the proxy do not expect it.</summary>
    public static async ValueTask<StoredSchema> RegisterForRecordsAsync(
        this SchemaSerializer serializer, string subject, string schemaType, string text, CancellationToken cancellation)
    {
        try
        {
            return await serializer.RegisterAsync(subject, schemaType, text, cancellation);
        }
        catch (ProblemException problem) when (problem.Status == StatusCodes.Status409Conflict)
        {
            throw new ProblemException(SerializationFailed, $"The schema cannot be registered: {problem.Message}");
        }
    }
}
