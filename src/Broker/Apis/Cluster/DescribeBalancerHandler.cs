using Platform.Broker.Balancing;
using Platform.Broker.Network;
using Platform.Operations.Balancing;
using AdminClient = Platform.Client.Admin.AdminClient;

namespace Platform.Broker.Apis.Cluster;

/// <summary>DescribeBalancer (key 245). Each broker creates the plan itself.</summary>
internal sealed class DescribeBalancerHandler(
    BalancerAdvisor advisor, Func<AdminClient> newAdmin, CancellationToken stopping)
    : IApiHandler<DescribeBalancerRequest, DescribeBalancerResponse>
{
    private readonly Lock _lock = new();
    private Task<BalancerAdvice>? _planning;

    public async ValueTask<DescribeBalancerResponse?> HandleAsync(
        DescribeBalancerRequest request, RequestContext context)
    {
        var planning = JoinPlanning();
        try
        {
            return (await planning).ToResponse();
        }
        catch (KafkaException error)
        {
            return request.ToError(error.Code, $"The broker cannot create a plan: {error.Message}");
        }
        catch (OperationCanceledException)
        {
            return request.ToError(ErrorCode.BrokerNotAvailable, "The broker is stopping.");
        }
    }

    // A plan reads every partition, so concurrent requests share one. It leaves the network thread at once.
    private Task<BalancerAdvice> JoinPlanning()
    {
        lock (_lock)
        {
            if (_planning is not { IsCompleted: false })
                _planning = PlanAsync();
            return _planning;
        }
    }

    private async Task<BalancerAdvice> PlanAsync()
    {
        await Task.Yield();
        await using var admin = newAdmin();
        return await advisor.AdviseAsync(admin, await advisor.LatestImageAsync(stopping), stopping);
    }
}
