namespace Platform.Connectors.ChangeCapture.Incremental;

/// <summary>Tries a snapshot that the REST API asks for, so that the caller sees a mistake at once.</summary>
internal static class SignalCheck
{
    /// <summary>Describes the snapshot, or throws a <see cref="ConnectException"/> if it could read no table.</summary>
    public static async Task<SignalEffect> RunAsync(Signal signal, IChunkReader reader, CancellationToken cancellation)
    {
        var readable = new List<string>();
        var problems = new List<string>();
        var captured = await reader.ListAsync(cancellation);
        var requests = signal.Select(captured, problem => throw new ConnectException(problem));
        SnapshotProgress.CheckSize(requests);
        foreach (var request in requests)
        {
            try
            {
                if (await reader.BeginAsync(request.Table, cancellation) is { } table)
                    await new ChunkQuery(reader, table, request).CheckAsync(cancellation);
                readable.Add(request.Table.ToString());
            }
            catch (Exception error) when (ChunkQuery.IsRejection(error))
            {
                problems.Add($"{request.Table} cannot be read: {error.Message.Split('\n')[0].TrimEnd('.')}.");
            }
            await reader.EndAsync(cancellation);
        }
        if (readable.Count == 0)
            throw new ConnectException(string.Join(' ', problems));
        var requested = $"Requested an incremental snapshot of {string.Join(", ", readable)}.";
        var rejected = requests.Select(request => request.Table.ToString()).Except(readable);
        return new SignalEffect(string.Join(' ', [requested, .. problems]), [.. rejected]);
    }
}
