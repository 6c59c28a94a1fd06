namespace Platform.Operations.Admin;

/// <summary>Preferred and unclean leader elections.</summary>
internal static class LeaderElection
{
    /// <summary>The partitions with these numbers; null selects all.</summary>
    /// <exception cref="KafkaException">One does not exist. It is the controller's error, but nothing was elected.</exception>
    public static async Task<IReadOnlyList<TopicPartition>> SelectAsync(
        AdminClient admin, string topic, IReadOnlyCollection<int>? numbers, CancellationToken cancellation)
    {
        var all = await Selection.PartitionsAsync(admin, topic, numbers: null, cancellation);
        var selected = numbers?.Distinct().Select(number => new TopicPartition(topic, number)).ToList() ?? all;
        if (selected.Except(all).ToList() is [var unknown, ..])
            throw KafkaException.For(ErrorCode.UnknownTopicOrPartition, $"{unknown}");
        return selected;
    }

    /// <summary>Returns the partitions that got another leader. The others already had the requested one.</summary>
    /// <exception cref="KafkaException">An election has failed. The message names those that succeeded.</exception>
    public static async Task<IReadOnlyList<TopicPartition>> RunAsync(
        AdminClient admin, ElectionType type, IReadOnlyList<TopicPartition> partitions, CancellationToken cancellation)
    {
        var results = await admin.ElectLeadersAsync(type, partitions, cancellation);
        var elected = results.Where(static result => result.Error == ErrorCode.None)
            .Select(static result => result.Item).Order().ToList();
        var failed = results.FirstOrDefault(
            static result => result.Error is not (ErrorCode.None or ErrorCode.ElectionNotNeeded));
        if (failed?.Exception is not { } error)
            return elected;
        throw elected.Count == 0
            ? error
            : new KafkaException(
                error.Code, $"{error.Message}. The leaders of {PartitionNames.InWords(elected)} were elected");
    }
}
