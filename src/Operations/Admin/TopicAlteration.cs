namespace Platform.Operations.Admin;

/// <summary>A change of a topic's partition count, of its configs, or of both.</summary>
/// <param name="Topic">The topic.</param>
/// <param name="PartitionCount">The new total; null keeps it.</param>
/// <param name="Configs">The config changes.</param>
internal sealed record TopicAlteration(string Topic, int? PartitionCount, IReadOnlyList<AlterConfig> Configs)
{
    /// <summary>Has the controller check every part, including the caller's ACLs. It changes nothing.</summary>
    public async Task ValidateAsync(AdminClient admin, CancellationToken cancellation)
    {
        await AlterConfigsAsync(admin, validateOnly: true, cancellation);
        await AddPartitionsAsync(admin, validateOnly: true, cancellation);
    }

    /// <summary>Added partitions cannot be removed, so they come last.</summary>
    public async Task ApplyAsync(AdminClient admin, CancellationToken cancellation)
    {
        // The controller validates a single request by itself.
        if (PartitionCount is not null && Configs.Count > 0)
            await ValidateAsync(admin, cancellation);
        await AlterConfigsAsync(admin, validateOnly: false, cancellation);
        try
        {
            await AddPartitionsAsync(admin, validateOnly: false, cancellation);
        }
        catch (KafkaException error) when (Configs.Count > 0)
        {
            throw new KafkaException(error.Code,
                $"the configs of topic {Topic} were changed, but adding partitions failed: {error.Message}", error);
        }
    }

    private async Task AlterConfigsAsync(AdminClient admin, bool validateOnly, CancellationToken cancellation)
    {
        if (Configs.Count == 0)
            return;
        var changes = new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>>
        {
            [ConfigResource.Topic(Topic)] = Configs,
        };
        await admin.IncrementalAlterConfigsAsync(changes, validateOnly, cancellation).ThrowIfAnyFailed();
    }

    private async Task AddPartitionsAsync(AdminClient admin, bool validateOnly, CancellationToken cancellation)
    {
        if (PartitionCount is { } count)
            await admin.CreatePartitionsAsync([new(Topic, count)], validateOnly, cancellation).ThrowIfAnyFailed();
    }
}
