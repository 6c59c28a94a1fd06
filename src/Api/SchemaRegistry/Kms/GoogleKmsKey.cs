using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Google.Apis.Auth.OAuth2;
using Google.Apis.Auth.OAuth2.Responses;
using Google.Apis.Http;

namespace Platform.Api.SchemaRegistry.Kms;

/// <summary>
/// gcp-kms: a key of Google's Cloud KMS. The library only gets the token; the service is called by plain HTTP, since its own
/// client brings all of gRPC for two posts.
/// </summary>
internal sealed partial class GoogleKmsKey : IKmsKey
{
    private const string Scope = "https://www.googleapis.com/auth/cloudkms";
    private static readonly Uri Service = new("https://cloudkms.googleapis.com/v1/");
    private readonly KmsKeyAddress _address;
    private readonly HttpClient _http;
    private GoogleCredential? _credential;

    private GoogleKmsKey(KmsKeyAddress address, HttpClient http) => (_address, _http) = (address, http);

    public static GoogleKmsKey Open(KmsKeyAddress address, HttpClient http) => KeyName().IsMatch(address.Id)
        ? new GoogleKmsKey(address, http)
        : throw new KmsException("this is not the resource name of a key",
            "Use projects/<project>/locations/<location>/keyRings/<ring>/cryptoKeys/<key> as kmsKeyId");

    public Task<byte[]> EncryptAsync(byte[] plaintext, CancellationToken cancellation) =>
        CallAsync(_address.Id + ":encrypt", "plaintext", plaintext, "ciphertext", cancellation);

    // What is encrypted names its version, which the service does not want to hear twice.
    public Task<byte[]> DecryptAsync(byte[] ciphertext, CancellationToken cancellation) =>
        CallAsync(KeyName().Match(_address.Id).Groups[1].Value + ":decrypt", "ciphertext", ciphertext, "plaintext", cancellation);

    [GeneratedRegex(@"\A(projects/[\w.:-]+/locations/[\w-]+/keyRings/[\w-]+/cryptoKeys/[\w-]+)(/cryptoKeyVersions/\d+)?\z", RegexOptions.ECMAScript)]
    private static partial Regex KeyName();

    private async Task<byte[]> CallAsync(string path, string sent, byte[] bytes, string wanted, CancellationToken cancellation)
    {
        var headers = new Dictionary<string, string?> { ["Authorization"] = "Bearer " + await TokenAsync(cancellation) };
        var body = new JsonObject { [sent] = Convert.ToBase64String(bytes) };
        return Convert.FromBase64String(await KmsHttp.PostAsync(_http, new Uri(Service, path), headers, body, [wanted], cancellation));
    }

    private async Task<string> TokenAsync(CancellationToken cancellation)
    {
        try
        {
            _credential ??= ServiceAccount() ?? (await GoogleCredential.GetApplicationDefaultAsync(cancellation)).CreateScoped(Scope);
            return await ((ITokenAccess)_credential).GetAccessTokenForRequestAsync(cancellationToken: cancellation);
        }
        catch (Exception error) when (error is InvalidOperationException or TokenResponseException or HttpRequestException or ArgumentException)
        {
            throw new KmsException("the registry could not get a Google access token",
                "Set client.email and private.key in kmsProps, or GOOGLE_APPLICATION_CREDENTIALS in the registry's environment", quote: error.Message);
        }
    }

    private GoogleCredential? ServiceAccount() =>
        _address.Setting(KmsProperties.GoogleClientEmail) is { } email && _address.Setting(KmsProperties.GooglePrivateKey) is { } key
            ? GoogleCredential.FromServiceAccountCredential(new ServiceAccountCredential(new ServiceAccountCredential.Initializer(email)
            {
                KeyId = _address.Setting(KmsProperties.GooglePrivateKeyId),
                Scopes = [Scope],
                HttpClientFactory = new Transport(_address.Options),
            }.FromPrivateKey(key)))
            : null;

    private sealed class Transport(KmsOptions options) : HttpClientFactory
    {
        protected override HttpMessageHandler CreateHandler(CreateHttpClientArgs args) => options.Transport();
    }
}
