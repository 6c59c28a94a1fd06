using System.Globalization;

namespace Platform.Client.Producing;

/// <summary>Names a transaction that waits for an outside coordinator. As text it is what Kafka's clients write as well, so that
/// either can go on with what the other has stored.</summary>
/// <param name="ProducerId">Id of the producer that wrote it.</param>
/// <param name="Epoch">Epoch in which it did.</param>
public sealed record PreparedTransaction(long ProducerId, short Epoch)
{
    private const char Separator = ':';

    /// <summary>Reads what <see cref="ToString"/> has written.</summary>
    /// <returns>Null for an empty text, which stands for no transaction.</returns>
    /// <exception cref="FormatException">It is something else.</exception>
    public static PreparedTransaction? Parse(string text)
    {
        if (text.Length == 0)
            return null;
        var parts = text.Split(Separator);
        return parts.Length == 2
            && long.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var producerId)
            && short.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out var epoch)
            ? new PreparedTransaction(producerId, epoch)
            : throw new FormatException($"'{text}' is not a prepared transaction; expected a producer id and an epoch, such as 1000:3");
    }

    /// <summary>Producer id and epoch, such as 1000:3.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{ProducerId}{Separator}{Epoch}");
}
