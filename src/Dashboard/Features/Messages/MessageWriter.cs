using Platform.Client.Producing;
using Platform.Dashboard.Actions;
using Platform.Dashboard.Records.Writing;
using Platform.Dashboard.Shared;

namespace Platform.Dashboard.Features.Messages;

/// <summary>Writes for one person. "Written" is said only of what was written.</summary>
internal sealed class MessageWriter(ClusterCommands commands, RecordWriter writer)
{
    /// <summary>Writes what was typed, all of it or nothing. Returns where it is, or what went wrong.</summary>
    public Task<(IReadOnlyList<RecordMetadata> Written, string? Error)> WriteAsync(string topic, Func<IReadOnlyList<RecordDraft>> read) =>
        TryAsync(topic, cancellation => writer.WriteAsync(topic, read(), cancellation));

    /// <summary>As <see cref="WriteAsync"/>, with an audit entry for an import.</summary>
    public Task<(IReadOnlyList<RecordMetadata> Written, string? Error)> ImportAsync(
        string topic, Func<IReadOnlyList<RecordDraft>> read) =>
        TryAsync(topic, cancellation => writer.WriteAsync(topic, read(), cancellation), "import the file");

    /// <summary>Writes a message that is there once more. Returns where it is, or what went wrong.</summary>
    public Task<(IReadOnlyList<RecordMetadata> Written, string? Error)> WriteAgainAsync(string topic, int partition, long offset) =>
        TryAsync(topic, async cancellation => [await writer.WriteAgainAsync(topic, partition, offset, cancellation)]);

    private async Task<(IReadOnlyList<RecordMetadata> Written, string? Error)> TryAsync(
        string topic, Func<CancellationToken, Task<IReadOnlyList<RecordMetadata>>> write,
        string action = "produce the message")
    {
        IReadOnlyList<RecordMetadata> written = [];
        try
        {
            var error = await commands.ChangeAsync(Change.Records, topic, action,
                async (_, cancellation) => written = await ToldApartAsync(write, cancellation));
            return (written, error);
        }
        catch (DraftException error)
        {
            return ([], $"Nothing was produced. {error.Message}");
        }
    }

    private static async Task<IReadOnlyList<RecordMetadata>> ToldApartAsync(
        Func<CancellationToken, Task<IReadOnlyList<RecordMetadata>>> write, CancellationToken cancellation)
    {
        try
        {
            return await write(cancellation);
        }
        catch (KafkaException error) when (error.IsOutcomeUnknown)
        {
            throw new KafkaException(error.Code, $"{error.Message} The broker may still have written the message.", error);
        }
    }
}
