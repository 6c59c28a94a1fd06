namespace Platform.Protocol;

/// <summary>How a client uses a topic, with the numbers of DescribeTopicClients.</summary>
public enum TopicClientRole : sbyte
{
    /// <summary>It sends Produce requests.</summary>
    Producer = 0,

    /// <summary>It sends Fetch requests, and is not a follower.</summary>
    Consumer = 1,

    /// <summary>It sends ShareFetch requests.</summary>
    ShareConsumer = 2,
}
