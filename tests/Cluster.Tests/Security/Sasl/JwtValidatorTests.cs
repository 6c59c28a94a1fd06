using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Org.BouncyCastle.Math.EC.Rfc8032;
using Platform.Cluster.Security.Sasl;

namespace Platform.Cluster.Tests.Security.Sasl;

/// <summary>Algorithms, keys and claims of tokens. JSON is written with single quotes.</summary>
public sealed class JwtValidatorTests
{
    private const string Claims = "'iss':'id','aud':'kafka','sub':'alice','iat':900,'exp':2000";
    private static readonly RSA Rsa = RSA.Create(2048);

    private sealed record Signer(string Algorithm, string Key, Func<byte[], byte[]> Sign);

    [Theory]
    [InlineData("RS256"), InlineData("RS384"), InlineData("RS512")]
    [InlineData("PS256"), InlineData("PS384"), InlineData("PS512")]
    [InlineData("ES256"), InlineData("ES384"), InlineData("ES512")]
    [InlineData("HS256"), InlineData("HS384"), InlineData("HS512")]
    [InlineData("Ed25519"), InlineData("Ed448")]
    public void Every_algorithm_of_Kafka_is_verified_with_and_without_a_key_id(string algorithm)
    {
        var signer = SignerOf(algorithm);
        var forger = signer with { Sign = data => signer.Sign([.. data, 0]) };

        Assert.Equal("alice", Validate(signer, Claims).Principal);
        Assert.Equal("alice", Validate(signer, Claims, header: "'typ':'JWT'").Principal);
        Assert.Null(Validate(forger, Claims).Principal);
        Assert.Null(Validate(forger, Claims, header: "'typ':'JWT'").Principal);
    }

    [Theory, Against(Attempt.ForgedToken)]
    [InlineData("'aud':'kafka'", "'aud':'kafka/'")]
    [InlineData("'aud':'kafka'", "'aud':'KAFKA'")]
    [InlineData("'aud':'kafka'", "'aud':[]")]
    [InlineData("'iss':'id'", "'iss':'id/'")]
    [InlineData("'sub':'alice'", "'sub':' '")]
    [InlineData("'sub':'alice'", "'sub':7")]
    [InlineData("'sub':'alice'", "'sub':true")]
    [InlineData("'sub':'alice'", "'sub':['alice']")]
    [InlineData("'sub':'alice'", "'sub':'\\ud800'")]
    [InlineData("'sub':'alice'", "'sub':'alice','sub':'admin'")]
    [InlineData("'exp':2000", "'exp':'2000'")]
    [InlineData("'exp':2000", "'end':2000")]
    [InlineData("'iat':900", "'iat':'900'")]
    [InlineData("'iat':900", "'iat':2500")]
    [InlineData("'iat':900", "'iat':900,'nbf':1500")]
    public void A_claim_with_another_value_or_type_is_rejected(string valid, string invalid) =>
        Assert.Null(Validate(SignerOf("RS256"), Claims.Replace(valid, invalid, StringComparison.Ordinal)).Principal);

    [Theory]
    [InlineData("'aud':'kafka'", "'aud':['web','kafka']")]
    [InlineData("'sub':'alice'", "'sub':' alice '")]
    [InlineData("'exp':2000", "'exp':2000.5")]
    public void Other_spellings_that_Kafka_accepts_are_accepted(string usual, string other) =>
        Assert.Equal("alice", Validate(SignerOf("RS256"), Claims.Replace(usual, other, StringComparison.Ordinal)).Principal);

    [Fact]
    public void A_token_with_critical_header_extensions_is_rejected() =>
        Assert.Null(Validate(SignerOf("RS256"), Claims, header: "'kid':'one','crit':['x'],'x':1").Principal);

    [Fact]
    public void A_wrong_signature_without_a_key_id_asks_for_new_keys() =>
        Assert.Equal("", Validate(SignerOf("ES256") with { Sign = SignerOf("ES256").Sign }, Claims, header: "'typ':'JWT'").UnknownKey);

    [Fact, Against(Attempt.ForgedToken)]
    public void Published_secrets_and_short_RSA_keys_are_not_used()
    {
        using var weak = RSA.Create(1024);

        Assert.Throws<FormatException>(() => Jwks.Parse(KeySet(SignerOf("HS256").Key), isPrivate: false));
        Assert.Throws<FormatException>(() => Jwks.Parse(KeySet(KeyOf(weak))));
    }

    private static TokenVerdict Validate(Signer signer, string claims, string header = "'kid':'one'")
    {
        var content = $"{Encode($"'alg':'{signer.Algorithm}',{header}")}.{Encode(claims)}";
        var token = $"{content}.{Encode(signer.Sign(Encoding.ASCII.GetBytes(content)))}";
        return new JwtValidator("id", ["kafka"]).Validate(token, Jwks.Parse(KeySet(signer.Key), isPrivate: true), nowMs: 1_000_000);
    }

    private static Signer SignerOf(string algorithm)
    {
        var hash = new HashAlgorithmName($"SHA{algorithm[2..]}");
        var secret = RandomNumberGenerator.GetBytes(64);
        return algorithm[..2] switch
        {
            "RS" => new(algorithm, KeyOf(Rsa), data => Rsa.SignData(data, hash, RSASignaturePadding.Pkcs1)),
            "PS" => new(algorithm, KeyOf(Rsa), data => Rsa.SignData(data, hash, RSASignaturePadding.Pss)),
            "HS" => new(algorithm, $"'kty':'oct','k':'{Encode(secret)}'", data => CryptographicOperations.HmacData(hash, secret, data)),
            "ES" => EcdsaSigner(algorithm, hash),
            _ => EdDsaSigner(algorithm, secret),
        };
    }

    private static Signer EcdsaSigner(string algorithm, HashAlgorithmName hash)
    {
        var bits = algorithm == "ES512" ? "521" : algorithm[2..];
        var key = ECDsa.Create(ECCurve.CreateFromFriendlyName($"nistP{bits}"));
        var point = key.ExportParameters(includePrivateParameters: false).Q;
        return new(algorithm, $"'kty':'EC','crv':'P-{bits}','x':'{Encode(point.X!)}','y':'{Encode(point.Y!)}'", data => key.SignData(data, hash));
    }

    private static Signer EdDsaSigner(string curve, byte[] secret)
    {
        var is25519 = curve == "Ed25519";
        var publicKey = new byte[is25519 ? Ed25519.PublicKeySize : Ed448.PublicKeySize];
        if (is25519)
            Ed25519.GeneratePublicKey(secret, 0, publicKey, 0);
        else
            Ed448.GeneratePublicKey(secret, 0, publicKey, 0);
        return new("EdDSA", $"'kty':'OKP','crv':'{curve}','x':'{Encode(publicKey)}'", data =>
        {
            var signature = new byte[2 * publicKey.Length];
            if (is25519)
                Ed25519.Sign(secret, 0, data, 0, data.Length, signature, 0);
            else
                Ed448.Sign(secret, 0, [], data, 0, data.Length, signature, 0);
            return signature;
        });
    }

    private static string KeyOf(RSA key) => $"'kty':'RSA','n':'{Encode(key.ExportParameters(false).Modulus!)}','e':'AQAB'";

    private static string KeySet(string key) => $"{{'keys':[{{'kid':'one',{key}}}]}}".Replace('\'', '"');

    private static string Encode(string members) => Encode(Encoding.UTF8.GetBytes($"{{{members}}}".Replace('\'', '"')));

    private static string Encode(byte[] bytes) => Base64Url.EncodeToString(bytes);
}
