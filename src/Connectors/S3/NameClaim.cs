using System.Security.Cryptography;
using System.Text;

namespace Platform.Connectors.S3;

/// <summary>Keeps two connectors from writing one name at once, on a store without conditional writes.</summary>
/// <remarks>Each connector writes its own empty marker, and then looks for those of its rivals. So at least one of two
/// connectors sees the other before it checks and writes the name.</remarks>
internal sealed class NameClaim(Bucket bucket, string key, ObjectOwner owner)
{
    private const int DigestBytes = 12;

    /// <summary>The other sinks of the Connect cluster that may write records of the topic to a key.</summary>
    public static List<string> RivalsFor(SinkTaskContext context, string topic, string key)
    {
        var bucket = context.Config.Get(S3Keys.Bucket);
        return
        [
            .. context.ConnectorConfigs
                .Where(config => MayUseBucket(config, bucket) && MayRead(config, topic) && MayWrite(config, key))
                .Select(config => config.GetValueOrDefault("name", ""))
                .Where(name => name != context.Plugin.ConnectorName),
        ];
    }

    /// <exception cref="RetriableException">A rival is writing the name.</exception>
    public async Task AcquireAsync(IEnumerable<string> rivals, CancellationToken cancellation)
    {
        await bucket.PutEmptyAsync(MarkerOf(owner.Connector), owner, cancellation);
        foreach (var rival in rivals.Order(StringComparer.Ordinal))
        {
            if (!await bucket.HasOwnerAsync(MarkerOf(rival), cancellation))
                continue;
            // The object now shows its owner, so the marker of a rival that has crashed blocks nothing.
            if (await bucket.ExistsAsync(key, cancellation))
                return;
            // If both see each other, one must withdraw.
            if (string.CompareOrdinal(rival, owner.Connector) < 0)
                await ReleaseAsync(cancellation);
            throw new RetriableException($"The connector {rival} is writing {bucket.UrlOf(key)} too. "
                + $"Set {owner.PrefixKey.Name} to another value. If that connector has stopped, delete "
                + $"{bucket.UrlOf(MarkerOf(rival))}.");
        }
    }

    public async Task ReleaseAsync(CancellationToken cancellation)
    {
        // A marker without an owner claims nothing.
        if (!await bucket.TryDeleteAsync(MarkerOf(owner.Connector), cancellation))
            await bucket.PutEmptyAsync(MarkerOf(owner.Connector), owner: null, cancellation);
    }

    private static bool MayUseBucket(IReadOnlyDictionary<string, string> config, string bucket) =>
        S3Keys.Bucket.Aliases.Append(S3Keys.Bucket.Name)
            .Any(name => config.TryGetValue(name, out var value) && MayEqual(value, bucket));

    private static bool MayRead(IReadOnlyDictionary<string, string> config, string topic) =>
        !string.IsNullOrEmpty(config.GetValueOrDefault("topics.regex"))
        || config.GetValueOrDefault("topics", "").Split(',').Any(value => MayEqual(value, topic));

    // Only Confluent's sink has a format.class. The keys of Aiven's start with a prefix and a template.
    private static bool MayWrite(IReadOnlyDictionary<string, string> config, string key)
    {
        var prefix = config.ContainsKey("format.class")
            ? S3Keys.RootOf(new Config(config))
            : config.GetValueOrDefault("file.name.prefix", "").Trim().TrimStart('/').Split('{')[0];
        return key.StartsWith(prefix, StringComparison.Ordinal) || prefix.Contains('$');
    }

    // The configs of other connectors have unresolved variables.
    private static bool MayEqual(string written, string value) => written.Trim() == value || written.Contains('$');

    // Hive, Spark and Athena ignore names that start with an underscore.
    private string MarkerOf(string connector)
    {
        var digest = SHA256.HashData(Encoding.UTF8.GetBytes($"{connector}\n{key}"));
        return $"{key[..(key.LastIndexOf('/') + 1)]}_{Convert.ToHexStringLower(digest, 0, DigestBytes)}.claim";
    }
}
