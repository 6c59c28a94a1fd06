using System.Text;
using Platform.Client.Configuration;
using Platform.Protocol;

namespace Platform.Client.Tests.Configuration;

public sealed class ConfigProviderTests : IDisposable
{
    private const string Declared = "config.providers=env, file,directory\n";
    private readonly string _variable = "SECRET_" + Guid.NewGuid().ToString("N");
    private readonly string _folder = Directory.CreateTempSubdirectory("platform-providers-").FullName;

    public ConfigProviderTests()
    {
        Environment.SetEnvironmentVariable(_variable, "from-env");
        File.WriteAllText($"{_folder}/secrets.properties", "db.password=from-file\nnested=${env:HOME}$1\n");
        File.WriteAllText($"{_folder}/password", "from-directory\n");
    }

    public void Dispose()
    {
        Environment.SetEnvironmentVariable(_variable, null);
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData("${env:VARIABLE}", "from-env")]
    [InlineData("${env::VARIABLE}", "from-env")]
    [InlineData("${file:FOLDER/secrets.properties:db.password}", "from-file")]
    [InlineData("${directory:FOLDER:password}", "from-directory")]
    [InlineData("a=\"${env:VARIABLE}\" b=\"${directory:FOLDER:password}\";", "a=\"from-env\" b=\"from-directory\";")]
    [InlineData("${file:FOLDER/secrets.properties:nested}", "${env:HOME}$1")]
    [InlineData("RULE:^CN=(?<name>.*)$/${name}/", "RULE:^CN=(?<name>.*)$/${name}/")]
    public void Variables_are_replaced_once(string value, string expected) => Assert.Equal(expected, Resolve($"{Declared}secret={value}"));

    [Fact]
    public void A_provider_can_have_any_name_if_its_class_is_set() => Assert.Equal("from-env", Resolve("""
        config.providers=vars
        config.providers.vars.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
        config.providers.vars.param.allowlist.pattern=SECRET_.*
        secret=${vars:VARIABLE}
        """));

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public void A_secret_saved_on_Windows_has_the_same_value(string encoding)
    {
        File.WriteAllText($"{_folder}/password", "pässword\r\n", Encoding.GetEncoding(encoding));

        Assert.Equal("pässword", Resolve(Declared + "secret=${directory:FOLDER:password}"));
    }

    [Theory]
    [InlineData("secret=${env:VARIABLE}", "add it to config.providers")]
    [InlineData("secret=${PASSWORD:-default}", "'PASSWORD' is not declared")]
    [InlineData(Declared + "secret=${env:VARIABLE_2}", "is not set")]
    [InlineData(Declared + "secret=${env:VARIABLE:default}", "no default value")]
    [InlineData(Declared + "secret=${file:FOLDER/secrets.properties:other}", "has no key other")]
    [InlineData(Declared + "secret=${file:FOLDER/missing.properties:key}", "missing.properties")]
    [InlineData(Declared + "secret=${file:FOLDER/secrets.properties}", "${file:PATH:KEY}")]
    [InlineData(Declared + "secret=${directory:FOLDER/sub:../password}", "directly in")]
    [InlineData(Declared + "config.providers.env.param.allowlist.pattern=SECRET\nsecret=${env:VARIABLE}", "allowlist.pattern")]
    [InlineData(Declared + "config.providers.directory.param.allowed.paths=FOLDER/sub\nsecret=${directory:FOLDER/sub/..:password}", "allowed.paths")]
    [InlineData(Declared + "config.providers.file.param.allowed.paths=FOLDER/secrets\nsecret=${file:FOLDER/secrets.properties:nested}", "allowed.paths")]
    [InlineData("config.providers=vault\nconfig.providers.vault.class=com.example.Vault\nsecret=${vault:a:b}", "config.providers.vault.class")]
    [InlineData(Declared + "config.providers.env.param.allowlist.patern=OTHER\nsecret=${env:VARIABLE}", "rename it to config.providers.env.param.allowlist")]
    [InlineData(Declared + "secret=${env:VARIABLE", "closing brace")]
    public void A_variable_that_cannot_be_resolved_is_an_error(string properties, string cause)
    {
        var error = Assert.Throws<FormatException>(() => Resolve(properties));

        Assert.StartsWith("secret: cannot resolve ${", error.Message);
        Assert.Contains(cause, error.Message);
    }

    [Fact]
    public void A_client_properties_file_resolves_its_security_configs_and_ignores_the_rest()
    {
        File.WriteAllText($"{_folder}/protocol", "SSL\n");
        File.WriteAllText($"{_folder}/client.properties", Fill(Declared + "security.protocol=${directory:FOLDER:protocol}\nserver.port=${PORT:8080}"));

        Assert.Equal("SSL", ClientSecurity.FromProperties($"{_folder}/client.properties").ToString());
    }

    private string Resolve(string properties) => ConfigProviders.Resolve(PropertiesFile.Parse(Fill(properties)))["secret"];

    private string Fill(string properties) =>
        properties.Replace("VARIABLE", _variable).Replace("FOLDER", _folder.WithSlashes());
}
