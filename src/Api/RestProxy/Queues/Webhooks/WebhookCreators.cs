using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.Queues.State;
using Platform.Api.Security;
using Platform.Client;

namespace Platform.Api.RestProxy.Queues.Webhooks;

/// <summary>
/// Lets any proxy act as the creator of a webhook, so that the brokers enforce that principal's ACLs and quotas. A
/// password is stored encrypted. A bearer token or a certificate cannot be used later, so delegation tokens replace it.
/// </summary>
internal sealed class WebhookCreators(
    ApiOptions options, IServiceProvider root, CallerClients callers, DelegatedLogins delegated, ProxyCipher cipher)
{
    private const string UserPrefix = "User:";

    // Stored logins were encrypted without a purpose.
    private const string Purpose = "";

    /// <summary>Returns a value equal to <paramref name="current"/> for the same login, and null without authentication.</summary>
    public async Task<WebhookCreator?> CaptureAsync(Caller caller, ClusterGateway gateway, WebhookCreator? current)
    {
        if (caller.Login?.Newest.Credentials is not { } credentials)
            return null;
        if (CallerCredentials.Read(credentials.Header, AuthenticationMethods.Basic) is not null)
        {
            RequireKey();
            var isSame = current?.EncryptedLogin is { } stored && await cipher.DecryptAsync(stored, Purpose) == credentials.Header;
            return isSame ? current : new WebhookCreator(EncryptedLogin: await cipher.EncryptAsync(credentials.Header, Purpose));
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

    /// <summary>Runs work with the creator's services. Each call checks and renews the credentials.</summary>
    public async Task RunAsync(WebhookCreator? creator, Func<IServiceProvider, Task> work, CancellationToken stopping)
    {
        if ((creator is null) != (options.Authentication == AuthenticationMethods.None))
            throw Unusable("authentication.method was turned on or off since");
        if (creator is null)
        {
            await work(root);
            return;
        }
        var credentials = creator.EncryptedLogin is { } login
            ? CallerCredentials.Read(await DecryptAsync(login), AuthenticationMethods.Basic)!
            : CallerCredentials.OfCertificate(creator.DelegatedUser!);
        await callers.RunAsync(credentials, work, stopping);
    }

    private static ProblemException Unusable(string cause) =>
        new(40101, $"The credentials of the webhook's creator cannot be used, because {cause}. Set the webhook again.");

    private void RequireKey()
    {
        if (!cipher.HasKey)
            throw Unusable("this proxy has neither webhook.encryption.key nor a password");
    }

    private async Task<string> DecryptAsync(byte[] stored)
    {
        RequireKey();
        return await cipher.DecryptAsync(stored, Purpose)
            ?? throw Unusable("the cluster id, webhook.encryption.key or its default, the proxy's password, has changed");
    }
}
