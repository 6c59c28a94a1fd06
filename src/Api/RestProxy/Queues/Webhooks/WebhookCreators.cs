using System.Security.Cryptography;
using System.Text;
using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.Queues.State;
using Platform.Api.Security;
using Platform.Client;
using Platform.Client.Security.Sasl;

namespace Platform.Api.RestProxy.Queues.Webhooks;

/// <summary>
/// Lets any proxy act as the creator of a webhook, so that the brokers enforce that principal's ACLs and quotas. A
/// password is stored encrypted. A bearer token or a certificate cannot be used later, so delegation tokens replace it.
/// </summary>
internal sealed class WebhookCreators(
    ApiOptions options, IServiceProvider root, CallerClients callers, DelegatedLogins delegated)
{
    private const int NonceBytes = 12;
    private const int TagBytes = 16;
    private const int KeyBytes = 32;
    private const int KeyIterations = 210_000;
    private const string UserPrefix = "User:";

    private byte[]? _key;

    /// <summary>Returns null if the proxy requires no authentication.</summary>
    public async Task<WebhookCreator?> CaptureAsync(Caller caller, ClusterGateway gateway)
    {
        if (caller.Login?.Newest.Credentials is not { } credentials)
            return null;
        if (CallerCredentials.Read(credentials.Header, AuthenticationMethods.Basic) is not null)
            return new WebhookCreator(EncryptedLogin: await EncryptAsync(credentials.Header));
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

    // The result is the nonce, the tag and the ciphertext.
    private async Task<byte[]> EncryptAsync(string login)
    {
        using var aes = new AesGcm(await KeyAsync(), TagBytes);
        var text = Encoding.UTF8.GetBytes(login);
        var nonce = RandomNumberGenerator.GetBytes(NonceBytes);
        var tag = new byte[TagBytes];
        aes.Encrypt(nonce, text, text, tag);
        return [.. nonce, .. tag, .. text];
    }

    private async Task<string> DecryptAsync(byte[] stored)
    {
        using var aes = new AesGcm(await KeyAsync(), TagBytes);
        var text = stored[(NonceBytes + TagBytes)..];
        try
        {
            aes.Decrypt(stored.AsSpan(0, NonceBytes), text, stored.AsSpan(NonceBytes, TagBytes), text);
            return Encoding.UTF8.GetString(text);
        }
        catch (AuthenticationTagMismatchException)
        {
            throw Unusable("the cluster id, webhook.encryption.key or its default, the proxy's password, has changed");
        }
    }

    private async ValueTask<byte[]> KeyAsync()
    {
        if (_key is not null)
            return _key;
        var secret = options.WebhookEncryptionKey is { Length: > 0 } configured
            ? configured
            : (options.Security?.Credential as PasswordCredential)?.Password
                ?? throw Unusable("this proxy has neither webhook.encryption.key nor a password");
        var clusterId = await root.GetRequiredService<ClusterGateway>().ClusterIdAsync(CancellationToken.None);
        var salt = Encoding.UTF8.GetBytes(clusterId);
        return _key = Rfc2898DeriveBytes.Pbkdf2(secret, salt, KeyIterations, HashAlgorithmName.SHA512, KeyBytes);
    }
}
