using System.Runtime.CompilerServices;
using Platform.Api.SchemaRegistry.Kms;

namespace Platform.Api.SchemaRegistry.Keys;

/// <summary>Calls the key management services that hold key encryption keys, a few at a time and never for long.</summary>
internal sealed class KeyManagement(ApiOptions options, ILogger<KeyManagement> logger) : IDisposable
{
    private const int MaxQuoteChars = 400;
    private readonly KmsOptions _options = options.Kms;
    private readonly SemaphoreSlim _slots = new(options.Kms.MaxConcurrentCalls);
    private readonly Lazy<HttpClient> _http =
        new(() => new HttpClient(options.Kms.Transport()) { MaxResponseContentBufferSize = KmsHttp.MaxAnswerBytes });

    // Clients of a service live as long as the record that they were made for: a change of the key makes new ones.
    private readonly ConditionalWeakTable<StoredKek, IReadOnlyList<IKmsKey>> _keys = [];

    /// <summary>Encrypts by a key encryption key. Throws 40370 and 50070.</summary>
    public Task<byte[]> EncryptAsync(StoredKek kek, byte[] plaintext, CancellationToken cancellation) =>
        CallAsync(kek, "encrypt", (key, token) => key.EncryptAsync(plaintext, token), cancellation);

    /// <summary>Decrypts by a key encryption key. Throws 40370 and 50070.</summary>
    public Task<byte[]> DecryptAsync(StoredKek kek, byte[] ciphertext, CancellationToken cancellation) =>
        CallAsync(kek, "decrypt", (key, token) => key.DecryptAsync(ciphertext, token), cancellation);

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_http.IsValueCreated)
            _http.Value.Dispose();
    }

    private async Task<byte[]> CallAsync(StoredKek kek, string verb,
        Func<IKmsKey, CancellationToken, Task<byte[]>> call, CancellationToken cancellation)
    {
        KmsException? failure = null;
        try
        {
            foreach (var key in _keys.GetValue(kek, Open))
            {
                try
                {
                    return await CallAsync(token => call(key, token), cancellation);
                }
                catch (KmsException error)
                {
                    // The key itself is tried before its alternates, and its failure is the one to mend.
                    failure ??= error;
                }
            }
        }
        catch (KmsException error)
        {
            failure = error;
        }
        var said = failure!.Quote is { } quote
            ? $"{failure.Message}: {Shortened(KmsProperties.Blank(quote, kek.KmsProps))}" : failure.Message;
        logger.KmsFailed(kek.KmsType, verb, kek.KmsKeyId, kek.Name, said);
        throw KeyProblems.KmsFailed(kek, verb, said, failure);
    }

    // On a thread of the pool, because clients of the clouds block at times while they look for credentials.
    private async Task<byte[]> CallAsync(Func<CancellationToken, Task<byte[]>> call, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(_options.CallTimeout);
        try
        {
            await _slots.WaitAsync(limit.Token);
            return await Task.Run(() => ThenReleaseAsync(call, limit.Token), CancellationToken.None).WaitAsync(limit.Token);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new KmsException(string.Create(CultureInfo.InvariantCulture,
                $"there was no response within {_options.CallTimeout.TotalMilliseconds:0} ms"),
                "Check that the registry can reach the service and has credentials for it");
        }
    }

    private async Task<byte[]> ThenReleaseAsync(Func<CancellationToken, Task<byte[]>> call, CancellationToken cancellation)
    {
        try
        {
            return await call(cancellation);
        }
        catch (Exception error) when (error is not (KmsException or OperationCanceledException))
        {
            // The clouds' libraries do not document all their exceptions.
            throw new KmsException("the call failed", "Check the key id, the credentials and the connection to the service", quote: error.Message);
        }
        finally
        {
            _slots.Release();
        }
    }

    private IReadOnlyList<IKmsKey> Open(StoredKek kek)
    {
        var alternates = kek.KmsProps.GetValueOrDefault(KmsProperties.AlternateKeyIds)?
            .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [];
        return [.. alternates.Prepend(kek.KmsKeyId).Select(id => Open(kek.KmsType, new KmsKeyAddress(
            id.StartsWith(kek.KmsType + "://", StringComparison.Ordinal) ? id[(kek.KmsType.Length + 3)..] : id,
            kek.KmsProps, _options)))];
    }

    // A class a service, so that the library of a cloud is loaded with the first key that lies there.
    private IKmsKey Open(string kmsType, KmsKeyAddress address) => kmsType switch
    {
        "aws-kms" => AwsKmsKey.Open(address),
        "azure-kms" => AzureKmsKey.Open(address),
        "gcp-kms" => GoogleKmsKey.Open(address, _http.Value),
        "hcvault" => VaultKmsKey.Open(address, _http.Value),
        "local-kms" => LocalKmsKey.Open(address),
        _ => throw new KmsException("the registry does not support this KMS type",
            "Use aws-kms, azure-kms, gcp-kms, hcvault or local-kms, or let clients encrypt (shared: false)"),
    };

    private static string Shortened(string quote)
    {
        var line = quote.ReplaceLineEndings(" ").TrimEnd('.', ' ');
        return line.Length <= MaxQuoteChars ? line : line[..MaxQuoteChars] + "…";
    }
}

internal static partial class KeyManagementMessages
{
    [LoggerMessage(LogLevel.Warning, "{KmsType} failed to {Verb} with {KmsKeyId} for the key {Kek}: {Said}")]
    public static partial void KmsFailed(
        this ILogger logger, string kmsType, string verb, string kmsKeyId, string kek, string said);
}
