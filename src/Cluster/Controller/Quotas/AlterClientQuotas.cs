using Platform.Cluster.Metadata;
using Platform.Cluster.Quotas;
using Entry = Platform.Protocol.Messages.AlterClientQuotasRequest.EntryData;

namespace Platform.Cluster.Controller;

/// <summary>AlterClientQuotas (key 49): sets and removes quotas of users, client ids and addresses (KIP-546).</summary>
public static class AlterClientQuotas
{
    /// <summary>Answers the request; each entity succeeds or fails by itself.</summary>
    public static ControllerResult<AlterClientQuotasResponse> Handle(
        ControllerContext controller, AlterClientQuotasRequest request)
    {
        var (response, records) = (new AlterClientQuotasResponse(), new List<IMetadataRecord>());
        var seen = new HashSet<QuotaEntity>();
        foreach (var entry in request.Entries)
        {
            var entity = QuotaEntity.From(entry.Entity.Select(part => (part.EntityType, part.EntityName)));
            var error = Check(entity, entry) ?? (seen.Add(entity!) ? null
                : new ApiError(ErrorCode.InvalidRequest, $"the request contains {entity} more than once"));
            if (error is null)
                records.AddRange(Records(controller.Image.ClientQuotas, entity!, entry));
            response.Entries.Add(new()
            {
                ErrorCode = error?.Code ?? ErrorCode.None,
                ErrorMessage = error?.Message,
                Entity = entry.Entity.ConvertAll(part => new AlterClientQuotasResponse.EntityData
                {
                    EntityType = part.EntityType,
                    EntityName = part.EntityName,
                }),
            });
        }
        return new(request.ValidateOnly ? [] : records, response);
    }

    private static IEnumerable<IMetadataRecord> Records(ClientQuotasImage quotas, QuotaEntity entity, Entry entry)
    {
        var current = quotas.Of(entity);
        foreach (var op in entry.Ops)
        {
            var isThere = current.TryGetValue(op.Key, out var value);
            if (op.Remove ? isThere : !isThere || value != op.Value)
                yield return ClientQuotasImage.Record(entity, op.Key, op.Remove ? null : op.Value);
        }
    }

    private static ApiError? Check(QuotaEntity? entity, Entry entry)
    {
        if (entity is null)
            return Invalid("an entity must be a user, a client-id, both, or an ip, and each type may appear only once");
        if (entity.Ip is not null && (entity.User is not null || entity.ClientId is not null))
            return Invalid("an IP quota cannot be combined with a user or client-id");
        if (entity.Parts.Any(part => part.Name is { Length: 0 }))
            return Invalid("an entity name is empty; omit the name to select the default entity");
        if (entity.Ip is { } ip && ip != QuotaEntity.Default && !System.Net.IPAddress.TryParse(ip, out _))
            return Invalid($"'{ip}' is not an IP address");
        var known = entity.Ip is null ? ClientQuotaKeys.OfClients : ClientQuotaKeys.OfAddresses;
        return entry.Ops.GroupBy(op => op.Key, StringComparer.Ordinal).Select(ops => CheckOp(ops.ToList(), known, entity))
            .FirstOrDefault(error => error is not null);
    }

    private static ApiError? CheckOp(
        List<AlterClientQuotasRequest.OpData> ops, IReadOnlyList<string> known, QuotaEntity entity)
    {
        var op = ops[0];
        if (ops.Count > 1)
            return Invalid($"{op.Key} appears twice");
        if (!known.Contains(op.Key))
            return Invalid($"{op.Key} is not a valid quota for {entity}; the valid quotas are {string.Join(", ", known)}");
        if (op.Remove)
            return null;
        if (!double.IsFinite(op.Value) || op.Value <= 0)
            return Invalid($"{op.Key} must be greater than 0");
        if (ClientQuotaKeys.IsWhole(op.Key) && op.Value > long.MaxValue)
            return Invalid($"{op.Key} must be at most {long.MaxValue}");
        return ClientQuotaKeys.IsWhole(op.Key) && Math.Floor(op.Value) != op.Value
            ? Invalid($"{op.Key} must be a whole number of bytes") : null;
    }

    private static ApiError Invalid(string message) => new(ErrorCode.InvalidRequest, message);
}
