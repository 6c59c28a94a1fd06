using System.Globalization;
using Platform.Broker.Security;
using Platform.Client.Configuration;
using AlterConfigOperation = Platform.Client.Admin.AlterConfigOperation;

namespace Platform.Broker.Auditing;

internal sealed partial class AuditRules
{
    private const string Hidden = "[hidden]";

    private void AddConfigs()
    {
        Add<AlterConfigsRequest, AlterConfigsResponse>(
            static (request, _) => request.ValidateOnly ? null : request.Resources.Select(resource =>
                OfConfigs("replace", resource.ResourceType, resource.ResourceName, resource.Configs.Select(config =>
                    Alteration(resource.ResourceType, AlterConfigOperation.Set, config.Name, config.Value)))),
            static response => response.Responses.Select(result =>
                new ChangeOutcome((result.ResourceType, result.ResourceName), result.ErrorCode)));
        Add<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse>(
            static (request, _) => request.ValidateOnly ? null : request.Resources.Select(resource =>
                OfConfigs("alter", resource.ResourceType, resource.ResourceName, resource.Configs.Select(config =>
                    Alteration(resource.ResourceType, (AlterConfigOperation)config.ConfigOperation, config.Name,
                        config.Value)))),
            static response => response.Responses.Select(result =>
                new ChangeOutcome((result.ResourceType, result.ResourceName), result.ErrorCode)));
    }

    private static AuditedChange OfConfigs(string verb, sbyte type, string name, IEnumerable<string> configs)
    {
        var (kind, resource) = (ConfigResourceType)type switch
        {
            ConfigResourceType.Topic => ("topic configs", name),
            ConfigResourceType.Group => ("group configs", name),
            ConfigResourceType.Broker => ("broker configs", name.Length == 0 ? "all brokers" : $"broker {name}"),
            ConfigResourceType.BrokerLogger => ("log levels", $"broker {name}"),
            ConfigResourceType.ClientMetrics => ("client metrics configs", name),
            _ => ("configs", name),
        };
        var toRead = ApiAccess.Settings(AclOperation.DescribeConfigs, type, name);
        return new((type, name), $"{verb} the {kind}", resource, List(configs), toRead);
    }

    private static string Alteration(sbyte type, AlterConfigOperation operation, string name, string? value)
    {
        var shown = Shown((ConfigResourceType)type, name, value);
        return operation switch
        {
            AlterConfigOperation.Delete => $"delete {name}",
            AlterConfigOperation.Append => $"{name}+={shown}",
            AlterConfigOperation.Subtract => $"{name}-={shown}",
            _ => $"{name}={shown}",
        };
    }

    private static string? Shown(ConfigResourceType type, string name, string? value)
    {
        if (SecretNames.Contains(name))
            return Hidden;
        if (type != ConfigResourceType.Broker)
            return value;
        // An unknown broker config may be a plugin's secret, or a misspelled one.
        return (BrokerConfigs.Find(name) ?? ListenerSettings.KeyOf(name)) is { IsSensitive: false } ? value : Hidden;
    }

    private void AddQuotas() => Add<AlterClientQuotasRequest, AlterClientQuotasResponse>(
        static (request, _) => request.ValidateOnly ? null : request.Entries.Select(entry =>
        {
            var entity = QuotaEntityName(entry.Entity.Select(part => (part.EntityType, part.EntityName)));
            var quotas = entry.Ops.Select(op =>
                op.Remove ? $"delete {op.Key}" : $"{op.Key}={op.Value.ToString(CultureInfo.InvariantCulture)}");
            return new AuditedChange(
                entity, "alter the quotas", entity, List(quotas), Needed.Cluster(AclOperation.DescribeConfigs));
        }),
        static response => response.Entries.Select(entry => new ChangeOutcome(
            QuotaEntityName(entry.Entity.Select(part => (part.EntityType, part.EntityName))), entry.ErrorCode)));

    private static string QuotaEntityName(IEnumerable<(string Type, string? Name)> parts) =>
        List(parts.Select(part => $"{part.Type}={part.Name ?? "<default>"}").Order(StringComparer.Ordinal));
}
