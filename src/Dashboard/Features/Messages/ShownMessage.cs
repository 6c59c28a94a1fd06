using System.Text;
using Platform.Dashboard.Records.Export;
using Platform.Dashboard.Records.Views;

namespace Platform.Dashboard.Features.Messages;

/// <summary>A message for the detail view.</summary>
/// <param name="Detail">Its decoded parts.</param>
/// <param name="Json">The whole message in the format of a JSON export, for the clipboard; null if it is too large to send with the page.</param>
public sealed record ShownMessage(RecordDetail Detail, string? Json)
{
    internal static ShownMessage Of(RecordView record)
    {
        var detail = RecordDetail.Of(record);
        var isSmall = record.Size <= RecordDetail.MaxLetters && record.Value.Content.Bytes.Length <= RecordDetail.MaxLetters;
        return new ShownMessage(detail, isSmall ? Encoding.UTF8.GetString(new JsonExport(isLines: true).Write(record)) : null);
    }
}
