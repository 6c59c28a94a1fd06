using Platform.Client.Security.Sasl;

namespace Platform.Api.Security;

/// <summary>Finds settings by which nobody could log in, before anybody tries.</summary>
internal static class AuthenticationSettings
{
    /// <exception cref="FormatException">They do not go together; the message says what helps.</exception>
    public static void Check(ApiOptions options)
    {
        if (options.Authentication == AuthenticationMethods.None)
            return;
        if (options.Security?.Credential is not { } own)
            throw new FormatException("authentication.method: the brokers verify callers, so they must require authentication. "
                + "Set security.protocol=SASL_SSL or SASL_PLAINTEXT and this process's credentials in command.config");
        if (options.Authentication.HasFlag(AuthenticationMethods.Basic) && own is not PasswordCredential)
            throw new FormatException($"authentication.method=BASIC: passwords cannot be verified with {own.Mechanism}, the mechanism in command.config. "
                + "Set sasl.mechanism=SCRAM-SHA-512 and a user in that file");
        if (options.Authentication.HasFlag(AuthenticationMethods.Certificate)
            && options.Ssl.GetValueOrDefault("ssl.client.authentication", "NONE").Trim().Equals("NONE", StringComparison.OrdinalIgnoreCase))
            throw new FormatException("authentication.method=CERTIFICATE: client certificates are not requested. "
                + "Set ssl.client.authentication=REQUESTED, or REQUIRED if every caller must have one");
        if (options.AuthenticationRealm.Any(static letter => !char.IsAscii(letter) || char.IsControl(letter) || letter is '"' or '\\'))
            throw new FormatException("authentication.realm must be printable ASCII without quotes or backslashes");
    }
}
