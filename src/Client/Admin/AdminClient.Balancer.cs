using Platform.Client.Network;

namespace Platform.Client.Admin;

public sealed partial class AdminClient
{
    /// <summary>Returns null for Apache Kafka and for releases without a balancer.</summary>
    internal async Task<DescribeBalancerResponse?> DescribeBalancerAsync(CancellationToken cancellation)
    {
        CallerContext.Leave();
        try
        {
            var request = new DescribeBalancerRequest();
            var response = await SendAsync(request, Destination.Controller, cancellation);
            ThrowIfFailed(response.ErrorCode, response.ErrorMessage);
            return response;
        }
        catch (KafkaException error) when (error.Code == ErrorCode.UnsupportedVersion)
        {
            return null;
        }
    }
}
