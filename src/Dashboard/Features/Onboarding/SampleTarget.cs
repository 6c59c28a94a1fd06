using System.Text;
using Platform.Client.Security.Sasl;
using Platform.Dashboard.Actions;

namespace Platform.Dashboard.Features.Onboarding;

/// <summary>A command or a file of a code sample.</summary>
/// <param name="Title">The file's name, or what the command does.</param>
/// <param name="Text">The code.</param>
internal sealed record CodeBlock(string Title, string Text);

/// <summary>The cluster, topic and application that the code samples are for. No sample contains a secret.</summary>
/// <param name="Options">The addresses and the security protocol of the cluster.</param>
/// <param name="Topic">The topic.</param>
/// <param name="Application">The application.</param>
internal sealed record SampleTarget(DashboardOptions Options, string Topic, Application Application)
{
    public const string IdVariable = "API_KEY_ID";
    public const string SecretVariable = "API_KEY_SECRET";
    public const string CaFile = Terminal.CaFile;

    /// <summary>A JSON value that the topic accepts.</summary>
    public string Value { get; init; } = """{"greeting":"hello"}""";

    /// <summary>A Kafka client would need a serializer, and plain JSON would break the topic's consumers.</summary>
    public bool HasSchema { get; init; }

    public bool ProducesWithKafkaClient => Application.Produces && !HasSchema;

    public string Brokers => Terminal.ServersOf(Options);

    public string RestProxy => Terminal.RestProxyOf(Options) ?? Terminal.DefaultRestProxy;

    public bool NeedsLogin => Options.Security?.Credential is not null || Application.Key is not null;

    /// <summary>The certificates that the dashboard trusts; null for those of the operating system.</summary>
    public string? Ca =>
        Options.Security?.Tls?.Trusted is { Count: > 0 } trusted ? trusted.ExportCertificatePems() : null;

    public bool ProxyNeedsCa => Terminal.ProxyNeedsCa(Options);

    /// <summary>The shell commands that the samples depend on; null if there are none.</summary>
    public string? Setup()
    {
        var lines = new List<string>();
        if (NeedsLogin)
        {
            lines.Add($"export {IdVariable}={ShellWord.Quote(Application.Key?.Key.Id ?? "YOUR_KEY_ID")}");
            lines.Add($"export {SecretVariable}={ShellWord.Quote(Application.Key?.Secret ?? "YOUR_SECRET")}");
        }
        if (Ca is { } certificates)
            lines.Add($"cat > {CaFile} <<'END'\n{certificates}\nEND");
        return lines.Count == 0 ? null : string.Join('\n', lines);
    }

    /// <summary>The connection's configs that Java and librdkafka have in common.</summary>
    public IEnumerable<(string Name, string Value)> CommonConfigs()
    {
        yield return ("bootstrap.servers", Brokers);
        var usesTls = Options.Security?.Tls is not null;
        if (NeedsLogin)
        {
            yield return ("security.protocol", usesTls ? "SASL_SSL" : "SASL_PLAINTEXT");
            var is256 = Options.Security?.Credential?.Mechanism == PasswordCredential.Scram256;
            yield return ("sasl.mechanism", is256 ? PasswordCredential.Scram256 : PasswordCredential.Scram512);
        }
        else if (usesTls)
        {
            yield return ("security.protocol", "SSL");
        }
    }

    /// <summary>A string literal that means the same in C#, Java, Python and TypeScript.</summary>
    public static string Literal(string text)
    {
        var literal = new StringBuilder("\"");
        foreach (var character in text)
        {
            // Java translates \u escapes before it parses, so line breaks and quotes must not use them.
            literal.Append(character switch
            {
                '"' or '\\' => $"\\{character}",
                '\n' => "\\n",
                '\r' => "\\r",
                _ when char.IsControl(character) || character is '\u2028' or '\u2029' => $"\\u{(int)character:x4}",
                _ => $"{character}",
            });
        }
        return literal.Append('"').ToString();
    }
}
