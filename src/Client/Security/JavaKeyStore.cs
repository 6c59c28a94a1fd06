using System.Buffers.Binary;
using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Platform.Client.Security;

/// <summary>Reads JKS, Java's own format of stores until Java 9: numbers are big-endian, names have their length before them.</summary>
internal ref struct JavaKeyStore
{
    /// <summary>How a file begins.</summary>
    public const uint Magic = 0xFEEDFEED;

    private const int Version = 2;
    private const int PrivateKey = 1;
    private const int TrustedCertificate = 2;
    private const int HashBytes = SHA1.HashSizeInBytes;

    private readonly StoreSecrets _secrets;
    private readonly X509Certificate2Collection _certificates = [];
    private ReadOnlySpan<byte> _rest;
    private string? _key;

    private JavaKeyStore(ReadOnlySpan<byte> entries, StoreSecrets secrets)
    {
        _rest = entries;
        _secrets = secrets;
    }

    /// <summary>Reads a store. Without a password nothing tells whether it was changed, as in Java.</summary>
    public static StoreContent Read(ReadOnlySpan<byte> store, StoreSecrets secrets)
    {
        try
        {
            if (secrets.Store is { } password && !store[^HashBytes..].SequenceEqual(Digest(password, store[..^HashBytes])))
                throw new FormatException("this JKS store is corrupt, or its password is wrong");
            return new JavaKeyStore(store[sizeof(uint)..^HashBytes], secrets).ReadEntries();
        }
        catch (Exception e) when (e is ArgumentOutOfRangeException or CryptographicException or AsnContentException)
        {
            throw new FormatException("this JKS store is corrupt", e);
        }
    }

    private StoreContent ReadEntries()
    {
        if (ReadInt32() != Version)
            throw new FormatException("this JKS store has an unsupported version");
        for (var count = ReadInt32(); count > 0; count--)
            ReadEntry();
        return _key is null ? new(null, _certificates) : KeyStoreReader.Join(_certificates, _key, password: null);
    }

    private void ReadEntry()
    {
        var kind = ReadInt32();
        SkipText();
        Take(sizeof(long));
        switch (kind)
        {
            case PrivateKey:
                var key = Take(ReadInt32());
                if (_secrets.ReadsKey)
                    _key ??= PemEncoding.WriteString("PRIVATE KEY", Decrypt(key, _secrets.Key));
                for (var count = ReadInt32(); count > 0; count--)
                    ReadCertificate();
                break;
            case TrustedCertificate:
                ReadCertificate();
                break;
            default:
                throw new FormatException("this JKS store is corrupt: it has an entry of an unknown type");
        }
    }

    private void ReadCertificate()
    {
        SkipText();
        _certificates.Add(X509CertificateLoader.LoadCertificate(Take(ReadInt32())));
    }

    private int ReadInt32() => BinaryPrimitives.ReadInt32BigEndian(Take(sizeof(int)));

    private void SkipText() => Take(BinaryPrimitives.ReadUInt16BigEndian(Take(sizeof(ushort))));

    private ReadOnlySpan<byte> Take(int count)
    {
        var taken = _rest[..count];
        _rest = _rest[count..];
        return taken;
    }

    // The key is XORed with a chain of hashes that begins with the salt; the hash at its end shows whether the password was right.
    private static byte[] Decrypt(ReadOnlySpan<byte> encrypted, string? password)
    {
        if (password is null)
            throw new FormatException("the private key in this JKS store needs a password");
        var info = new AsnReader(encrypted.ToArray(), AsnEncodingRules.DER).ReadSequence();
        info.ReadSequence();
        var data = info.ReadOctetString();
        var (plain, chain) = (data[HashBytes..^HashBytes], data[..HashBytes]);
        for (var i = 0; i < plain.Length; i++)
        {
            if (i % HashBytes == 0)
                chain = Hash(password, chain);
            plain[i] ^= chain[i % HashBytes];
        }
        return Hash(password, plain).AsSpan().SequenceEqual(data.AsSpan(^HashBytes..)) ? plain
            : throw new FormatException("the password of the private key (ssl.key.password) is wrong");
    }

    private static byte[] Digest(string password, ReadOnlySpan<byte> store) => Hash(password, [.. "Mighty Aphrodite"u8, .. store]);

    private static byte[] Hash(string password, ReadOnlySpan<byte> rest) => SHA1.HashData([.. Encoding.BigEndianUnicode.GetBytes(password), .. rest]);
}
