namespace Platform.Operations.Monitoring;

/// <summary>Where the sampler asks.</summary>
internal interface IClusterSource
{
    /// <summary>Asks the cluster what is due.</summary>
    /// <param name="second">Seconds since the first round.</param>
    /// <param name="cancellation">Gives up.</param>
    /// <exception cref="Platform.Client.KafkaException">The cluster cannot be asked.</exception>
    Task<ClusterFacts> SampleAsync(long second, CancellationToken cancellation);

    /// <summary>Reads the first record at or after each position. The result may omit positions.</summary>
    Task<IReadOnlyDictionary<LogPosition, NextRecord>> ReadNextRecordsAsync(IReadOnlyList<LogPosition> positions, CancellationToken cancellation);
}
