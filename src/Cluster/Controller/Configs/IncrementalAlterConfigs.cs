using System.Collections.Immutable;
using Platform.Cluster.Configuration;
using Platform.Cluster.Metadata;
using Alteration = Platform.Protocol.Messages.IncrementalAlterConfigsRequest.AlterableConfig;

namespace Platform.Cluster.Controller;

/// <summary>IncrementalAlterConfigs (key 44, KIP-339): sets, deletes, or changes lists; leaves the
/// rest alone.</summary>
public static class IncrementalAlterConfigs
{
    private enum Operation : sbyte
    {
        Set = 0,
        Delete = 1,
        Append = 2,
        Subtract = 3,
    }

    /// <summary>Answers the request; each resource succeeds or fails by itself.</summary>
    public static ControllerResult<IncrementalAlterConfigsResponse> Handle(
        ControllerContext controller, IncrementalAlterConfigsRequest request)
    {
        var (response, records) = (new IncrementalAlterConfigsResponse(), new List<IMetadataRecord>());
        foreach (var (target, resource, repeated) in ConfigChange.Resources(request.Resources,
            static target => new ConfigResource((ConfigResourceType)target.ResourceType, target.ResourceName)))
        {
            var error = repeated ?? Alter(controller, resource, target.Configs, records);
            response.Responses.Add(new()
            {
                ResourceType = target.ResourceType,
                ResourceName = target.ResourceName,
                ErrorCode = error?.Code ?? ErrorCode.None,
                ErrorMessage = error?.Message,
            });
        }
        return new(request.ValidateOnly ? [] : records, response);
    }

    private static ApiError? Alter(
        ControllerContext controller, ConfigResource resource, List<Alteration> configs, List<IMetadataRecord> records)
    {
        if (ConfigChange.CheckNames(configs.ConvertAll(config =>
            (config.Name, config.Value is null && (Operation)config.ConfigOperation != Operation.Delete))) is { } error)
            return error;
        if (ConfigChange.CheckType(resource) is { } unknown)
            return unknown;
        var image = controller.Image;
        var wanted = image.Configurations.Of(resource);
        foreach (var alteration in configs)
        {
            if (Change(resource, alteration, ref wanted) is { } problem)
                return problem;
        }
        return ConfigChange.Apply(image, resource, wanted, controller.EffectiveConfig, records);
    }

    private static ApiError? Change(ConfigResource resource, Alteration alteration,
        ref ImmutableSortedDictionary<string, string> wanted)
    {
        var (name, value) = (alteration.Name, alteration.Value ?? "");
        switch ((Operation)alteration.ConfigOperation)
        {
            case Operation.Delete:
                wanted = wanted.Remove(name);
                return null;
            case Operation.Set:
                wanted = wanted.SetItem(name, value);
                return null;
            case var operation and (Operation.Append or Operation.Subtract):
                return ChangeList(resource, operation, name, value, ref wanted);
            default:
                return new ApiError(ErrorCode.InvalidRequest, $"Unknown operations type {alteration.ConfigOperation}");
        }
    }

    private static ApiError? ChangeList(ConfigResource resource, Operation operation, string name, string value,
        ref ImmutableSortedDictionary<string, string> wanted)
    {
        var key = ConfigChange.Find(resource, name);
        if (key?.Type != ConfigType.List)
            return new ApiError(ErrorCode.InvalidConfig,
                resource.Type == ConfigResourceType.Broker && key is null ? $"Unknown config name: {name}"
                : $"Can't {operation.ToString().ToUpperInvariant()} to key {name} because its type is not LIST.");
        var items = ConfigValueTypes.Split(wanted.GetValueOrDefault(name, key.DefaultText ?? ""));
        var named = ConfigValueTypes.Split(value);
        var changed = operation == Operation.Append ? items.Union(named) : items.Except(named);
        // An older release would reject every change of the defaults while they have a key that it does not know.
        var isObsolete = BrokerConfigs.IsBalancerState(name) && !changed.Any();
        wanted = isObsolete ? wanted.Remove(name) : wanted.SetItem(name, string.Join(',', changed));
        return null;
    }
}
