using Platform.Client;
using Platform.Cluster.Configuration;
using Platform.Protocol;

namespace Platform.Testing.Host;

// The registry retries forever if it cannot load its topic, because an operator can fix the cause. In a test, the start must fail instead.
internal sealed class RegistryFailures
{
    // A broker that is still starting can reject a request too.
    private const int MaxRejections = 4;

    private readonly TaskCompletionSource _rejected = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _hasBrokerStarted;
    private volatile Exception? _last;
    private int _rejections;

    public Exception? Last => _last;

    // Completes when the broker has repeatedly returned an error that a retry cannot fix.
    public Task Rejected => _rejected.Task;

    public void OnBrokerStarted() => _hasBrokerStarted = true;

    public void Add(Exception error)
    {
        _last = error;
        if (_hasBrokerStarted && error is KafkaException { IsRetriable: false } && ++_rejections >= MaxRejections)
            _rejected.TrySetResult();
    }

    public ArgumentException Explain()
    {
        var error = _last!;
        var advice = error is KafkaException { Code: ErrorCode.TopicAuthorizationFailed or ErrorCode.ClusterAuthorizationFailed }
            ? $"All clients of the test host are User:ANONYMOUS. Set {BrokerConfigs.AllowEveryoneIfNoAclFound.Name}=true, "
                + $"or {BrokerConfigs.SuperUsers.Name}=User:ANONYMOUS"
            : $"Check {nameof(PlatformTestHostOptions.BrokerConfigs)}";
        return new ArgumentException($"The broker's configs keep the schema registry from starting: {error.Message.TrimEnd('.')}. {advice}.", error);
    }
}
