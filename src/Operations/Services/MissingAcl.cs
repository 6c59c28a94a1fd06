using Platform.Client.Security.Sasl;

namespace Platform.Operations.Services;

/// <summary>The one wording for an ACL that a service lacks.</summary>
internal static class MissingAcl
{
    /// <param name="client">The client that was denied.</param>
    /// <param name="permission">The operation and resource, such as <c>Read on the topic 'orders'</c>.</param>
    public static string Describe(ClientOptions client, string permission)
    {
        var principal = client.Security switch
        {
            null => "User:ANONYMOUS",
            { Credential: PasswordCredential password } => $"User:{password.User}",
            _ => $"The principal of the client '{client.ClientId}'",
        };
        return $"{principal} is not authorized. It needs {permission}.";
    }
}
