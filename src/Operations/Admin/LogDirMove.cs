namespace Platform.Operations.Admin;

/// <summary>Moves replicas between the log directories of a broker (KIP-113).</summary>
internal static class LogDirMove
{
    /// <summary>Returns at once. The broker lists the new replicas as future replicas until they have caught up.</summary>
    /// <exception cref="OperationException">The broker is not running, or no partition is given.</exception>
    public static async Task StartAsync(AdminClient admin, int broker, IReadOnlyCollection<TopicPartition> partitions,
        string path, CancellationToken cancellation)
    {
        if (partitions.Count == 0)
            throw OperationException.Invalid("specify the partitions to move");
        await NodeChecks.RequireRunningAsync(admin, broker, cancellation);
        var wanted = partitions.Distinct().ToDictionary(static partition => partition, _ => path);
        var results = await admin.AlterReplicaLogDirsAsync(broker, wanted, cancellation);
        if (results.FirstOrDefault(static result => result.Error != ErrorCode.None)?.Exception is not { } error)
            return;
        var started = results.Where(static one => one.Error == ErrorCode.None).Select(static one => one.Item).ToList();
        throw started.Count == 0
            ? error
            : new KafkaException(error.Code, $"{error.Message}. The broker is moving {PartitionNames.InWords(started)}");
    }
}
