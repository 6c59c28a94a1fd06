using System.Collections.Immutable;

namespace Platform.Cluster.Metadata;

/// <summary>Changes of quotas.</summary>
public sealed class ClientQuotasDelta
{
    private readonly ClientQuotasImage _image;
    private readonly SortedDictionary<QuotaEntity, ImmutableSortedDictionary<string, double>> _changes = [];

    internal ClientQuotasDelta(ClientQuotasImage image) => _image = image;

    /// <summary>True when something changed.</summary>
    public bool HasChanges => _changes.Count > 0;

    internal void Replay(ClientQuotaRecord record)
    {
        var entity = QuotaEntity.From(record.Entity.Select(part => (part.EntityType, part.EntityName)))
            ?? throw new InvalidMetadataException($"quota {record.Key} has an invalid entity");
        var quotas = _changes.GetValueOrDefault(entity) ?? _image.Of(entity);
        _changes[entity] = record.Remove ? quotas.Remove(record.Key) : quotas.SetItem(record.Key, record.Value);
    }

    internal ClientQuotasImage Apply() => !HasChanges ? _image : new(_image.Entities.SetItems(_changes)
        .RemoveRange(_changes.Where(one => one.Value.IsEmpty).Select(one => one.Key)));
}
