namespace Platform.Api;

/// <summary>How callers of the HTTP APIs may log in (authentication.method).</summary>
[Flags]
public enum AuthenticationMethods
{
    /// <summary>They need not, and everything is done as the process itself.</summary>
    None = 0,
    /// <summary>With a user and a password.</summary>
    Basic = 1,
    /// <summary>With a token of an OAuth provider.</summary>
    Bearer = 2,
    /// <summary>With a certificate, whose name is the user's.</summary>
    Certificate = 4,
}
