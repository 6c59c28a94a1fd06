using Platform.Broker.Network;
using Platform.Broker.Quorum;
using Resource = Platform.Protocol.Messages.IncrementalAlterConfigsRequest.AlterConfigsResource;
using Result = Platform.Protocol.Messages.IncrementalAlterConfigsResponse.AlterConfigsResourceResponse;

namespace Platform.Broker.Apis.Configs;

/// <summary>IncrementalAlterConfigs (key 44, KIP-339): asks the active controller, once a broker has checked its own
/// settings.</summary>
internal sealed class IncrementalAlterConfigsHandler(
    IControllerChannel controller, OwnSettings? own = null, LoggerSettings? loggers = null)
    : IApiHandler<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse>
{
    private const sbyte Subtract = 3;

    public async ValueTask<IncrementalAlterConfigsResponse?> HandleAsync(
        IncrementalAlterConfigsRequest request, RequestContext context)
    {
        var (response, others) = (new IncrementalAlterConfigsResponse(), new List<Resource>());
        foreach (var resource in request.Resources)
            if (AnswerHere(resource, request.ValidateOnly) is { } answer)
                response.Responses.Add(answer);
            else
                others.Add(resource);
        if (response.Responses.Count == 0)
            return await ForwardAsync(request, context);
        if (others.Count > 0)
            response.Responses.InsertRange(0, (await ForwardAsync(
                new IncrementalAlterConfigsRequest { Resources = others, ValidateOnly = request.ValidateOnly }, context)).Responses);
        return response;
    }

    // Levels of loggers are this node's alone; of its other settings it knows what the controller cannot. Null: ask the controller.
    private Result? AnswerHere(Resource resource, bool validateOnly)
    {
        if (resource.ResourceType == (sbyte)ConfigResourceType.BrokerLogger && loggers is not null)
            return loggers.Alter(resource, validateOnly) is { } error ? Failed(resource, error.Code, error.Message)
                : new() { ResourceType = resource.ResourceType, ResourceName = resource.ResourceName, ErrorMessage = null };
        return Problem(resource) is { } problem ? Failed(resource, ErrorCode.InvalidConfig, problem) : null;
    }

    private async ValueTask<IncrementalAlterConfigsResponse> ForwardAsync(IncrementalAlterConfigsRequest request, RequestContext context)
    {
        var response = await controller.SendAsync(request, context);
        if (own is not null)
            await own.WhenEffectiveAsync(request.Resources.Select(resource => (resource.ResourceType, resource.ResourceName)));
        return response;
    }

    private string? Problem(Resource resource) => own?.Problem(resource.ResourceType, resource.ResourceName,
        resource.Configs.Where(config => config.ConfigOperation != Subtract).Select(config => (config.Name, config.Value)));

    private static Result Failed(Resource resource, ErrorCode error, string message) => new()
    {
        ResourceType = resource.ResourceType,
        ResourceName = resource.ResourceName,
        ErrorCode = error,
        ErrorMessage = message,
    };
}
