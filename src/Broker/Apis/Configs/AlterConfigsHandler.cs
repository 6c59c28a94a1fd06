using Platform.Broker.Network;
using Platform.Broker.Quorum;
using Resource = Platform.Protocol.Messages.AlterConfigsRequest.AlterConfigsResource;
using Result = Platform.Protocol.Messages.AlterConfigsResponse.AlterConfigsResourceResponse;

namespace Platform.Broker.Apis.Configs;

/// <summary>AlterConfigs (key 33), the old way that replaces all settings of a resource: asks the
/// active controller, once a broker has checked its own settings.</summary>
internal sealed class AlterConfigsHandler(IControllerChannel controller, OwnSettings? own = null)
    : IApiHandler<AlterConfigsRequest, AlterConfigsResponse>
{
    public async ValueTask<AlterConfigsResponse?> HandleAsync(AlterConfigsRequest request, RequestContext context)
    {
        var checkedResources = request.Resources.ToLookup(Problem);
        if (checkedResources.All(group => group.Key is null))
            return await ForwardAsync(request, context);
        var response = new AlterConfigsResponse();
        if (checkedResources[null].ToList() is { Count: > 0 } good)
            response = await ForwardAsync(
                new AlterConfigsRequest { Resources = good, ValidateOnly = request.ValidateOnly }, context);
        foreach (var group in checkedResources.Where(group => group.Key is not null))
            response.Responses.AddRange(group.Select(resource => Failed(resource, ErrorCode.InvalidConfig, group.Key!)));
        return response;
    }

    private async ValueTask<AlterConfigsResponse> ForwardAsync(AlterConfigsRequest request, RequestContext context)
    {
        var response = await controller.SendAsync(request, context);
        if (own is not null)
            await own.WhenEffectiveAsync(request.Resources.Select(resource => (resource.ResourceType, resource.ResourceName)));
        return response;
    }

    private string? Problem(Resource resource) => own?.Problem(
        resource.ResourceType, resource.ResourceName, resource.Configs.Select(config => (config.Name, config.Value)));

    private static Result Failed(Resource resource, ErrorCode error, string message) => new()
    {
        ResourceType = resource.ResourceType,
        ResourceName = resource.ResourceName,
        ErrorCode = error,
        ErrorMessage = message,
    };
}
