using Platform.Cluster.Configuration;
using Platform.Hosting;

namespace Platform.Tests;

public sealed class ImageSecretsTests : IDisposable
{
    private readonly string _secrets = Directory.CreateTempSubdirectory("platform-secrets-").FullName;

    public void Dispose() => Directory.Delete(_secrets, recursive: true);

    [Fact]
    public void File_names_become_locations_and_credentials_files_become_passwords()
    {
        File.WriteAllText(Path.Combine(_secrets, "creds"), "changeit");

        var configs = ImageSecrets.Expand(new Dictionary<string, string>
        {
            ["ssl.keystore.filename"] = "broker.jks",
            ["ssl.keystore.credentials"] = "creds",
            ["ssl.truststore.filename"] = "ignored.jks",
            ["ssl.truststore.location"] = "/own.jks",
        }, _secrets);

        Assert.Equal(new Dictionary<string, string>
        {
            ["ssl.keystore.location"] = Path.Combine(_secrets, "broker.jks"),
            ["ssl.keystore.password"] = "changeit",
            ["ssl.truststore.location"] = "/own.jks",
        }, configs);
    }

    [Fact]
    public void A_node_expands_these_configs_when_it_reads_its_properties()
    {
        var error = Assert.Throws<ConfigException>(() => Commands.ServerProperties.Read(file: null, ["ssl.keystore.credentials=missing"]));

        Assert.Contains($"must name a readable file in {ImageSecrets.DefaultDirectory}", error.Message);
    }

    [Fact]
    public void A_password_in_place_of_a_file_name_is_an_error_that_does_not_print_it()
    {
        var error = Assert.Throws<ConfigException>(
            () => ImageSecrets.Expand(new Dictionary<string, string> { ["ssl.key.credentials"] = "hunter2" }, _secrets));

        Assert.Contains("ssl.key.credentials: must name a readable file", error.Message);
        Assert.DoesNotContain("hunter2", error.Message);
    }
}
