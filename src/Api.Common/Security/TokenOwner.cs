using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;

namespace Platform.Api.Security;

/// <summary>
/// Recognizes the owner of a renewed token when brokers do not report the user, as Apache Kafka's do not. Any claim may be
/// the one that names the user, so two tokens have the same owner only if all claims but the per-token ones are equal.
/// </summary>
internal static class TokenOwner
{
    // The standard ones, then those of Entra ID and of Cognito.
    private static readonly string[] Changing =
        ["exp", "iat", "nbf", "jti", "auth_time", "at_hash", "uti", "rh", "aio", "xms_ftd", "origin_jti", "event_id"];

    /// <summary>A digest that is the owner's, and when the token ends.</summary>
    public static (string Owner, DateTimeOffset GoodUntil) Of(string token)
    {
        if (token.Split('.') is not [_, var payload, _] || Read(payload) is not { } claims)
            return (Digest(token), DateTimeOffset.MaxValue);
        var lasting = claims.Where(claim => !Changing.Contains(claim.Key, StringComparer.Ordinal)).OrderBy(claim => claim.Key, StringComparer.Ordinal);
        return (Digest(string.Join('\n', lasting.Select(claim => $"{claim.Key}={claim.Value.GetRawText()}"))), EndOf(claims));
    }

    private static Dictionary<string, JsonElement>? Read(string payload)
    {
        try
        {
            return JsonSerializer.Deserialize(Base64Url.DecodeFromChars(payload), ClaimsJson.Default.DictionaryStringJsonElement);
        }
        catch (Exception error) when (error is FormatException or JsonException)
        {
            return null;
        }
    }

    private static DateTimeOffset EndOf(Dictionary<string, JsonElement> claims) =>
        claims.TryGetValue("exp", out var end) && end.ValueKind == JsonValueKind.Number && end.TryGetDouble(out var seconds)
        && seconds is > 0 and < 100_000_000_000 ? DateTimeOffset.UnixEpoch.AddSeconds(seconds) : DateTimeOffset.MaxValue;

    private static string Digest(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
}

[System.Text.Json.Serialization.JsonSerializable(typeof(Dictionary<string, JsonElement>))]
internal sealed partial class ClaimsJson : System.Text.Json.Serialization.JsonSerializerContext;
