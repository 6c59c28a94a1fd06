using System.Text.RegularExpressions;

namespace Platform.Client.Configuration;

/// <summary>Recognizes the configs whose values are secrets, in profiles, connectors and schema exporters.</summary>
internal static partial class SecretNames
{
    public static bool Contains(string name) =>
        Secret().IsMatch(Alias().Replace(name, "")) && !Harmless().IsMatch(name);

    [GeneratedRegex(
        @"password|passwd|passphrase|secret|token|jaas|oauthbearer\.config|user\.info|keystore\.key"
        + @"|(authorization|\.key|\.key\.pem)\z",
        RegexOptions.IgnoreCase)]
    private static partial Regex Secret();

    // Users choose these, as in transforms.maskPassword.fields.
    [GeneratedRegex(@"^(transforms|predicates)\.[^.]+\.(?=.)")]
    private static partial Regex Alias();

    // Configs that only describe a secret, and those about the keys of records.
    [GeneratedRegex(
        @"(\.(url|property|type|class|mode)|(\bfields?\..*|\b(partition|routing|message|record|primary))\.key)\z",
        RegexOptions.IgnoreCase)]
    private static partial Regex Harmless();
}
