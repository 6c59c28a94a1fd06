using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.Queues.State;
using Platform.Api.Security;
using Platform.Client;

namespace Platform.Api.RestProxy.Queues.Webhooks;

/// <summary>
/// Lets any proxy act as the creator of a webhook, so that the brokers enforce that principal's ACLs and quotas. A
/// password is stored encrypted. A bearer token or a certificate cannot be used later, so delegation tokens replace it.
/// An API key is exchanged for a webhook key, which is stored like a password.
/// </summary>
internal sealed class WebhookCreators(
    ApiOptions options, IServiceProvider root, CallerClients callers, DelegatedLogins delegated, ProxyCipher cipher,
    WebhookKeys keys)
{
    private const string UserPrefix = "User:";

    // Stored logins were encrypted without a purpose.
    private const string Purpose = "";

    /// <summary>Returns the queue's current creator for the same login, and null without authentication.</summary>
    public async Task<WebhookCreator?> CaptureAsync(Caller caller, ClusterGateway gateway, QueueDefinition queue)
    {
        var current = queue.Webhook?.Creator;
        if (caller.Login?.Newest.Credentials is not { } credentials)
            return null;
        if (credentials.ApiKey is not null)
        {
            RequireKey();
            if (current is { IsWebhookKey: true }
                && await keys.IsValidForAsync(await LoginOfAsync(current), credentials))
                return current;
            return await EncryptAsync(await keys.CreateAsync(credentials, queue.Name)) with { IsWebhookKey = true };
        }
        if (CallerCredentials.Read(credentials.Header, AuthenticationMethods.Basic) is not null)
        {
            RequireKey();
            var isCurrent = current?.ClusterId is not null && await LoginOfAsync(current) == credentials.Header;
            return isCurrent ? current : await EncryptAsync(credentials.Header);
        }
        try
        {
            // Only a broker knows the principal of a bearer token. It names it as the owner of a delegation token.
            var user = credentials.Named ?? (await gateway.Admin.CreateDelegationTokenAsync(
                maxLifetime: TimeSpan.FromSeconds(1))).Owner[UserPrefix.Length..];
            await delegated.ProveAsync(CallerCredentials.OfCertificate(user));
            return new WebhookCreator(DelegatedUser: user);
        }
        catch (KafkaException error) when (!error.IsRetriable)
        {
            throw ProblemException.Invalid(
                "A webhook outlives a bearer token, so it needs delegation tokens. Set delegation.token.secret.key on "
                + "the brokers and allow the REST proxy CreateTokens and DescribeTokens, or authenticate with a "
                + $"password. {error.Message}");
        }
    }

    /// <summary>Deletes the webhook key of a creator that no webhook has any more.</summary>
    public async Task ReleaseAsync(WebhookCreator? creator)
    {
        // A proxy of an older release stores the caller's own key, which must stay.
        if (creator is { IsWebhookKey: true })
            await keys.DeleteAsync(await LoginOfAsync(creator));
    }

    /// <summary>False if a proxy with another key or another kind of authentication has stored the creator.</summary>
    public async Task<bool> CanUseAsync(WebhookCreator? creator) => FitsAuthentication(creator)
        && (creator?.EncryptedLogin is null || (cipher.HasKey && await LoginOfAsync(creator) is not null));

    /// <summary>Runs work with the creator's services. Each call checks and renews the credentials.</summary>
    public async Task RunAsync(WebhookCreator? creator, Func<IServiceProvider, Task> work, CancellationToken stopping)
    {
        if (!FitsAuthentication(creator))
            throw Unusable("authentication.method was turned on or off since");
        if (creator is null)
        {
            await work(root);
            return;
        }
        var credentials = creator.EncryptedLogin is not null
            ? CallerCredentials.Read(await DecryptAsync(creator), AuthenticationMethods.Basic)!
            : CallerCredentials.OfCertificate(creator.DelegatedUser!);
        await callers.RunAsync(credentials, work, stopping);
    }

    private static ProblemException Unusable(string cause) =>
        new(40101, $"The credentials of the webhook's creator cannot be used, because {cause}. Set the webhook again.");

    private bool FitsAuthentication(WebhookCreator? creator) =>
        (creator is null) == (options.Authentication == AuthenticationMethods.None);

    private async Task<WebhookCreator> EncryptAsync(string login) =>
        new(EncryptedLogin: await cipher.EncryptAsync(login, Purpose)) { ClusterId = await cipher.ClusterIdAsync() };

    private async Task<string?> LoginOfAsync(WebhookCreator? creator) =>
        creator?.EncryptedLogin is { } stored ? await cipher.DecryptAsync(stored, Purpose, creator.ClusterId) : null;

    private void RequireKey()
    {
        if (!cipher.HasKey)
            throw Unusable("this proxy has neither webhook.encryption.key nor a password");
    }

    private async Task<string> DecryptAsync(WebhookCreator creator)
    {
        RequireKey();
        var salt = creator.ClusterId is null ? "the cluster id, " : "";
        return await LoginOfAsync(creator)
            ?? throw Unusable($"{salt}webhook.encryption.key or its default, the proxy's password, has changed");
    }
}
