using System.Text.RegularExpressions;
using Platform.Client.Diagnostics;
using Platform.Client.Network;

namespace Platform.Client.Consuming;

/// <summary>Finds the topics of a pattern subscription by listing all topics every <c>metadata.max.age.ms</c>.</summary>
internal sealed class TopicPattern(Regex pattern, IRebalanceListener? listener, ConsumerOptions options, KafkaCluster cluster, Wakeup wakeup)
{
    private readonly Regex _wholeName = MatchingWholeName(pattern);
    private Task<List<string>?>? _listing;
    private long _listAtMs = long.MinValue;

    public IRebalanceListener? Listener => listener;

    /// <summary>The matching topics in ordinal order. Null until the first listing has arrived.</summary>
    public IReadOnlyList<string>? Topics { get; private set; }

    /// <summary>Kafka matches a pattern against the whole topic name, while .NET searches for it anywhere.</summary>
    public static Regex MatchingWholeName(Regex pattern)
    {
        var endOfComment = pattern.Options.HasFlag(RegexOptions.IgnorePatternWhitespace) ? "\n" : "";
        return new Regex($@"\A(?:{pattern}{endOfComment})\z", pattern.Options, pattern.MatchTimeout);
    }

    /// <summary>Starts a listing if one is due, and applies a finished one. Returns true if <see cref="Topics"/> has changed.</summary>
    /// <exception cref="KafkaException">The listing failed, and a retry does not help.</exception>
    public bool Poll()
    {
        if (_listing is null && options.NowMs >= _listAtMs)
        {
            _listing = ListAsync();
            _ = wakeup.SetAfterAsync(_listing);
        }
        if (_listing is not { IsCompleted: true } finished)
            return false;
        _listing = null;
        _listAtMs = options.NowMs + options.RetryBackoffMs;
        if (finished.GetAwaiter().GetResult() is not { } topics)
            return false;
        _listAtMs = options.NowMs + options.MetadataMaxAgeMs;
        if (Topics is not null && Topics.SequenceEqual(topics))
            return false;
        foreach (var deleted in (Topics ?? []).Except(topics))
            cluster.MetadataCache.Forget(deleted);
        Topics = topics;
        var text = pattern.ToString();
        options.Logger?.PatternMatched(text, topics);
        return true;
    }

    // Returns null if the listing should be retried.
    private async Task<List<string>?> ListAsync()
    {
        await Task.Yield();
        try
        {
            var response = await cluster.SendAsync(new MetadataRequest { Topics = null, AllowAutoTopicCreation = false }, Destination.Any);
            KafkaException.ThrowIfError(response.ErrorCode, "list topics");
            return [.. response.Topics.Where(topic => !(topic.IsInternal && options.ExcludeInternalTopics))
                .Select(topic => topic.Name).OfType<string>().Where(name => _wholeName.IsMatch(name)).Order(StringComparer.Ordinal)];
        }
        catch (Exception error) when (error is KafkaException { IsRetriable: true } or OperationCanceledException)
        {
            return null;
        }
    }
}
