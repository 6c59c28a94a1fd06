using System.Text;

namespace Platform.Compatibility;

/// <summary>Confluent's own client for JavaScript encrypts fields with keys of our registry. The service is local-kms: whoever has
/// the secret may use the key.</summary>
public sealed class FieldEncryptionTests(DevFixture fixture) : IClassFixture<DevFixture>
{
    private const string Secret = "known to few";
    private const string HiddenAndRead = """{"hidden":true,"read":{"id":7,"name":"Ada"}}""";
    private readonly HttpClient _registry = new() { BaseAddress = fixture.Process.Registry };

    [Theory, Requires(Need.Node)]
    [InlineData("AES128_GCM")]
    [InlineData("AES256_GCM")]
    [InlineData("AES256_SIV")]
    [Trait("Suite", "Slow")]
    public async Task Clients_encrypt_by_a_key_that_the_registry_made_without_access_to_the_service(string algorithm)
    {
        var kek = "shared-" + algorithm;
        await PostAsync("", $$"""
            {"name":"{{kek}}","kmsType":"local-kms","kmsKeyId":"any","kmsProps":{"secret":"{{Secret}}"},"shared":true}
            """);

        Assert.Equal(HiddenAndRead, await EncryptAsync(kek, algorithm, writerSecret: "", readerSecret: ""));
    }

    [Fact, Requires(Need.Node)]
    public async Task The_registry_decrypts_a_key_that_a_client_made_once_it_is_shared()
    {
        Assert.Equal(HiddenAndRead, await EncryptAsync("own", "AES256_GCM", Secret, Secret));

        using var change = new StringContent($$"""{"kmsProps":{"secret":"{{Secret}}"},"shared":true}""", Encoding.UTF8, "application/json");
        using var changed = await _registry.PutAsync("/dek-registry/v1/keks/own", change);

        Assert.True(changed.IsSuccessStatusCode, await changed.Content.ReadAsStringAsync());
        Assert.Equal(HiddenAndRead, await EncryptAsync("own", "AES256_GCM", writerSecret: "", readerSecret: ""));
    }

    [Fact, Requires(Need.Linux)]
    public async Task No_library_of_a_cloud_is_loaded_for_keys_that_lie_in_none()
    {
        await PostAsync("?testSharing=true",
            $$"""{"name":"lazy","kmsType":"local-kms","kmsKeyId":"any","kmsProps":{"secret":"{{Secret}}"},"shared":true}""");

        var loaded = fixture.Process.MappedFiles;

        Assert.Contains("Platform.Api.dll", loaded, StringComparison.Ordinal);
        Assert.DoesNotMatch("/(AWSSDK|Azure|Google|Microsoft.Identity|Newtonsoft)[^/]*[.]dll", loaded);
    }

    private async Task<string> EncryptAsync(string kek, string algorithm, string writerSecret, string readerSecret) =>
        (await ClientScript.NodeAsync("../encryption/fields.mjs", fixture.Process.Registry.ToString().TrimEnd('/'), kek, algorithm,
            writerSecret, readerSecret)).GetRawText();

    private async Task PostAsync(string query, string kek)
    {
        using var body = new StringContent(kek, Encoding.UTF8, "application/json");
        using var answer = await _registry.PostAsync("/dek-registry/v1/keks" + query, body);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }
}
