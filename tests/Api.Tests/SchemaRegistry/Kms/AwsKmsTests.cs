using System.Text.Json.Nodes;

namespace Platform.Api.Tests.SchemaRegistry.Kms;

/// <summary>aws-kms, with Amazon's library against a stand-in that speaks the service's protocol.</summary>
public sealed class AwsKmsTests : IAsyncLifetime
{
    private const string Arn = "arn:aws:kms:eu-west-3:123456789012:key/0a1b2c3d-0000-4000-8000-000000000000";
    private const string Other = "arn:aws:kms:us-east-2:123456789012:alias/orders";
    private readonly List<string> _credentials = [];
    private string? _error;
    private StandInServer _aws = null!;

    public async Task InitializeAsync() => _aws = await StandInServer.StartAsync(Answer);

    public Task DisposeAsync() => _aws.DisposeAsync().AsTask();

    [Theory]
    [InlineData(Arn)]
    [InlineData("aws-kms://" + Arn)]
    public async Task A_key_is_encrypted_to_the_services_blob_and_back_with_the_keys_own_credentials(string id)
    {
        using var calls = new KmsCalls(Options());
        var kek = Kek(id);

        var encrypted = await calls.EncryptAsync(kek);

        Assert.Equal(KmsCalls.Material.Reverse(), encrypted);
        Assert.Equal(KmsCalls.Material, await calls.DecryptAsync(kek, encrypted));
        Assert.All(_credentials, sent =>
            Assert.Matches("Credential=AKIATEST/[0-9]{8}/eu-west-3/kms/aws4_request", sent));
    }

    [Fact]
    public async Task An_alternate_key_in_another_region_steps_in()
    {
        using var calls = new KmsCalls(Options());
        _error = "KMSInternalException";

        var encrypted = await calls.EncryptAsync(Kek(Arn, ("encrypt.alternate.kms.key.ids", $" {Other},")));

        Assert.Equal(KmsCalls.Material.Reverse(), encrypted);
        Assert.Contains("/us-east-2/kms/", _credentials[^1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("AccessDeniedException", 40370, "Grant kms:Encrypt and kms:Decrypt to the registry's identity")]
    [InlineData("NotFoundException", 50070, "Check the key and the credentials")]
    public async Task A_refusal_says_what_the_service_said(string error, int code, string advice)
    {
        using var calls = new KmsCalls(Options());
        _error = error;

        Assert.Equal((code, $"aws-kms failed to encrypt with '{Arn}' for the key 'kek': {error}: told by the test. {advice}."),
            await calls.RefusalAsync(Kek(Arn)));
    }

    [Theory]
    [InlineData("alias/orders")]
    [InlineData("arn:aws:s3:::bucket")]
    [InlineData("arn:aws:kms:x.attacker.example/:1:key/k")]
    public async Task Only_the_arn_of_a_key_is_asked_for(string id)
    {
        using var calls = new KmsCalls(Options());

        var (code, text) = await calls.RefusalAsync(Kek(id));

        Assert.Equal(50070, code);
        Assert.Contains("Use arn:aws:kms:<region>:<account>:key/<id> as kmsKeyId", text, StringComparison.Ordinal);
    }

    private KmsOptions Options() => _aws.Options(("AWS_ENDPOINT_URL_KMS", _aws.Address.ToString()));

    private static Platform.Api.SchemaRegistry.Keys.StoredKek Kek(string id, params (string, string)[] more) =>
        KmsCalls.Kek("aws-kms", id, [("access.key.id", "AKIATEST"), ("secret.access.key", "secret"), .. more]);

    private StandInAnswer Answer(StandInRequest request)
    {
        _credentials.Add(request.Headers.Authorization.ToString());
        var key = request.Json.GetProperty("KeyId").GetString();
        if (_error is not null && key == Arn)
            return new(new() { ["__type"] = _error, ["message"] = "told by the test" }, 400);
        return request.Headers["X-Amz-Target"] == "TrentService.Encrypt"
            ? new(new JsonObject { ["KeyId"] = key, ["CiphertextBlob"] = Convert.ToBase64String([.. request.Bytes("Plaintext").Reverse()]) })
            : new(new JsonObject { ["KeyId"] = key, ["Plaintext"] = Convert.ToBase64String([.. request.Bytes("CiphertextBlob").Reverse()]) });
    }
}
