using Platform.Api.Http;
using Platform.Api.SchemaRegistry.Access;
using Platform.Api.SchemaRegistry.Leadership;
using Platform.Api.Security;
using Platform.Serialization.Schemas;

namespace Platform.Api.SchemaRegistry.Registration;

/// <summary>Registers schemas for the REST proxy of this process, as the caller of a request and wherever the leader is.</summary>
internal sealed class LeaderRegistration(
    RegistryReader registry, RegistryWriter writer, LeaderRouter router, LeaderClient leader, RegistryAccess access, Caller caller)
{
    /// <summary>Finds a schema in its subject, or adds it there.</summary>
    public async ValueTask<StoredSchema> RegisterAsync(
        string subject, RegisterSchemaRequest request, CancellationToken cancellation)
    {
        await access.RequireAllAsync([subject], changes: true, cancellation);
        try
        {
            return await writer.RegisterAsync(subject, request, default, cancellation);
        }
        catch (NotLeaderException)
        {
            return await router.RunAsync(
                async () => await writer.RegisterAsync(subject, request, default, cancellation),
                async (to, token) =>
                {
                    var answer = await leader.RegisterAsync(to, subject,
                        JsonSerializer.SerializeToUtf8Bytes(request, SchemaJson.TypeOf<RegisterSchemaRequest>()),
                        caller.Login?.Newest.Credentials.Header, token);
                    return (answer, answer.IsNotLeader ? null! : ToSchema(subject, answer));
                }, mayRepeat: true, cancellation);
        }
    }

    private StoredSchema ToSchema(string subject, ForwardedAnswer answer)
    {
        if (answer.Status != StatusCodes.Status200OK)
        {
            var error = JsonSerializer.Deserialize(answer.Body, ErrorJson.Default.ErrorResponse);
            throw new ProblemException(error?.ErrorCode ?? 50003, error?.Message ?? "The leader did not respond.");
        }
        var registered = JsonSerializer.Deserialize(answer.Body, SchemaJson.TypeOf<RegisterSchemaResponse>())!;
        return registry.Store.Find(subject, registered.Version) ?? new StoredSchema(subject, registered.Version,
            registered.Id, registered.Guid, registered.SchemaType, registered.Schema, registered.References ?? [],
            Deleted: false, registered.Ts)
        { Metadata = registered.Metadata, Rules = registered.RuleSet };
    }
}
