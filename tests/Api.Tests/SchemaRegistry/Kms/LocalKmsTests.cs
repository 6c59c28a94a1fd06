using Platform.Api.Http;

namespace Platform.Api.Tests.SchemaRegistry.Kms;

/// <summary>local-kms: a secret in place of a service.</summary>
public sealed class LocalKmsTests
{
    private static readonly KmsOptions Nothing = new() { Environment = _ => null };

    // "mysecret" and these bytes, encrypted by @confluentinc/schemaregistry 1.10.1 and, with another nonce, by HKDF and AES-GCM
    // of Python's cryptography.
    [Theory]
    [InlineData("GmEFHL1ns9vUwByuy3BE6ONcAP5iSJ09jjta4yO9qvcO+z/2c7y7SyKwhNcJyQ==")]
    [InlineData("AAECAwQFBgcICQoLuBpaky6/bc6Y/3g0j960f06PSPu8HDw7LOJNucnYzPEWZA==")]
    public async Task What_others_encrypted_is_decrypted(string encrypted)
    {
        using var calls = new KmsCalls(Nothing);

        var decrypted = await calls.DecryptAsync(KmsCalls.Kek("local-kms", "any", ("secret", "mysecret")), Convert.FromBase64String(encrypted));

        Assert.Equal("1A10000102030405060708090A0B0C0D0E0F", Convert.ToHexString(decrypted));
    }

    [Fact]
    public async Task The_secret_may_be_in_the_environment()
    {
        using var calls = new KmsCalls(Nothing with { Environment = name => name == "LOCAL_SECRET" ? "ambient" : null });

        var encrypted = await calls.EncryptAsync(KmsCalls.Kek("local-kms", "any"));

        Assert.Equal(KmsCalls.Material, await calls.DecryptAsync(KmsCalls.Kek("local-kms", "any", ("secret", "ambient")), encrypted));
    }

    [Fact]
    public async Task Without_a_secret_it_is_said_where_to_set_one()
    {
        using var calls = new KmsCalls(Nothing);

        var (code, text) = await calls.RefusalAsync(KmsCalls.Kek("local-kms", "any"));

        Assert.Equal((50070, "local-kms failed to encrypt with 'any' for the key 'kek': there is no secret. "
            + "Set 'secret' in kmsProps, or LOCAL_SECRET in the registry's environment."), (code, text));
    }

    [Theory]
    [InlineData("")]
    [InlineData("AAECAwQFBgcICQoLuBpaky6/bc6Y/3g0j960f06PSPu8HDw7LOJNucnYzPEWZA==")]
    public async Task What_another_secret_encrypted_is_refused(string encrypted)
    {
        using var calls = new KmsCalls(Nothing);

        await Assert.ThrowsAsync<ProblemException>(
            () => calls.DecryptAsync(KmsCalls.Kek("local-kms", "any", ("secret", "other")), Convert.FromBase64String(encrypted)));
    }
}
