namespace Platform.Cluster.Security.Sasl;

/// <summary>One <c>x=value</c> of a SCRAM token. Values may hold further equals signs.</summary>
internal static class ScramValue
{
    public static string Of(string part, char name) =>
        part.Length > 2 && part[0] == name && part[1] == '=' ? part[2..] : throw new SaslRefusal($"the SCRAM message lacks {name}=");

    public static byte[] BytesOf(string part, char name)
    {
        var text = Of(part, name);
        var bytes = new byte[text.Length];
        return Convert.TryFromBase64String(text, bytes, out var length) ? bytes[..length]
            : throw new SaslRefusal($"{name}= in a SCRAM message must be Base64");
    }
}
