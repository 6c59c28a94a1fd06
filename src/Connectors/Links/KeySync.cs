using System.Text.Json.Nodes;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Operations;
using Platform.Operations.Copying;
using Platform.Serialization.Registry;

namespace Platform.Connectors.Links;

/// <summary>
/// Copies the keys of field-level encryption into the target's registry. It never replaces or deletes a key there,
/// because records may depend on it.
/// </summary>
/// <param name="config">The configs of the link.</param>
/// <param name="cluster">The source cluster.</param>
internal sealed class KeySync(Config config, AdminClient cluster)
{
    private const DifferenceKind Kind = DifferenceKind.EncryptionKey;

    private static readonly string Switch = ClusterLinkConnector.SyncsKeys.Name;
    private static readonly string Alternative = $"To continue without the keys, set {Switch}=false.";

    private readonly SourceKeys _keys = new(cluster);

    /// <summary>The records of the keys that the target had, so that an idle link sends no request for each.</summary>
    private readonly HashSet<string> _copied = [];

    /// <summary>Copies the missing keys unless it is a dry run, and adds the remaining ones to the result.</summary>
    public async Task RunAsync(
        LinkedRegistry source, LinkedRegistry target, SchemaComparison result, bool isDryRun,
        CancellationToken cancellation)
    {
        var isEnabled = config.Get(ClusterLinkConnector.SyncsKeys);
        if (!isEnabled && config.IsSet(ClusterLinkConnector.SyncsKeys))
            return;
        try
        {
            var names = await ListAsync(source, cancellation);
            if (names.Count == 0)
                return;
            if (isEnabled)
                await CopyAsync(names, source, target, result, isDryRun, cancellation);
            else
                result.AddDivergence(Kind, null, $"The encryption keys are not copied. Set {Switch} to true or false.");
        }
        catch (Exception error) when (error is KafkaException or RegistryException { InnerException: null })
        {
            var cause = error.Message.TrimEnd('.');
            if (isEnabled)
                result.AddConflict(Kind, null, $"The encryption keys are not copied: {cause}. {Alternative}");
        }
    }

    /// <summary>Makes the next run check each key again.</summary>
    public void Forget() => _copied.Clear();

    // A registry without field-level encryption has no such route.
    private static async Task<HashSet<string>> ListAsync(LinkedRegistry source, CancellationToken cancellation) =>
        await source.SendAsync(HttpMethod.Get, SourceKey.ListPath, null, cancellation) is JsonArray names
            ? [.. names.OfType<JsonValue>().Select(name => name.ToString())]
            : [];

    private async Task CopyAsync(
        HashSet<string> names, LinkedRegistry source, LinkedRegistry target, SchemaComparison result, bool isDryRun,
        CancellationToken cancellation)
    {
        var keys = (await _keys.ReadAsync(cancellation)).FindAll(key => names.Contains(key.KekName));
        var absent = names.Except(keys.Where(key => key.IsKek).Select(key => key.KekName)).ToHashSet();
        if (absent.Count > 0)
        {
            result.AddConflict(Kind, null,
                $"The encryption keys under {Words.Names(absent.Order(StringComparer.Ordinal))} are not "
                + $"copied, because the source's topic {_keys.Topic} does not have them. {Alternative}");
        }
        foreach (var key in keys)
        {
            // Another key encryption key cannot decrypt the data encryption keys.
            if (absent.Contains(key.KekName) || _copied.Contains(key.Json.ToJsonString()))
                continue;
            if (await IsHiddenByAliasAsync(key, source, target, result, cancellation))
                continue;
            if (await CopyAsync(key, target, isDryRun, cancellation) is not { } cause)
            {
                _copied.Add(key.Json.ToJsonString());
                continue;
            }
            result.AddConflict(Kind, key.KekName,
                $"The target cannot use the {key.Description}: {cause} {Alternative}");
            if (key.IsKek)
                absent.Add(key.KekName);
        }
    }

    // The target would store such a key under the alias. If the source has the same alias, no client gets the key.
    private static async Task<bool> IsHiddenByAliasAsync(SourceKey key, LinkedRegistry source, LinkedRegistry target,
        SchemaComparison result, CancellationToken cancellation)
    {
        if (key.Subject is not { } subject
            || await RegistryConfigs.KeyAliasOfAsync(target, subject, cancellation) is not { } alias)
            return false;
        if (alias != await RegistryConfigs.KeyAliasOfAsync(source, subject, cancellation))
        {
            result.AddConflict(Kind, key.KekName, $"The target cannot use the {key.Description}: its subject is an "
                + $"alias of {alias} there. Delete that alias. {Alternative}");
        }
        return true;
    }

    /// <summary>Returns why the target cannot use the key, or null.</summary>
    private static async Task<string?> CopyAsync(
        SourceKey key, LinkedRegistry target, bool isDryRun, CancellationToken cancellation)
    {
        try
        {
            var existing = await target.SendAsync(HttpMethod.Get, key.ReadPath, null, cancellation);
            if (existing is not null && !key.IsSameAs(existing))
                return "it has another key with that name. If no record needs that one, delete it permanently.";
            var isCurrent = existing is not null && (key.IsDeleted || !SourceKey.IsSoftDeleted(existing));
            if (isCurrent || isDryRun)
                return null;
            var path = existing is null ? key.CreatePath : key.UndeletePath;
            await target.SendAsync(HttpMethod.Post, path, existing is null ? key.CreateRequest : [], cancellation);
            return null;
        }
        catch (RegistryException error) when (error.InnerException is null)
        {
            return $"{error.Message.TrimEnd('.')}.";
        }
    }
}
