using Platform.Dashboard.Live;

namespace Platform.Dashboard.Auditing;

/// <summary>
/// An action in the dashboard has an entry with the user's name, and the brokers record its requests under the
/// dashboard's principal. This class shows those requests as the details of the action. It hides no entry's content.
/// </summary>
internal static class OwnRequests
{
    // An action is recorded after its last request, and the clocks may differ.
    private const long SameResourceMs = 30_000;

    // Some actions have a summary as their resource, such as "3 partitions".
    private const long OtherResourceMs = 1_000;

    public static IEnumerable<AuditEntry> Merge(IEnumerable<AuditEntry> dashboard, IEnumerable<AuditEntry> nodes)
    {
        var rows = dashboard.ToList();
        var byTime = rows.Index().Where(row => row.Item.IsChange).ToLookup(row => row.Item.TimeMs / SameResourceMs);
        var requests = nodes.ToLookup(entry => entry.IsOwnRequest ? ActionOf(entry, byTime) : null);
        return rows.Select((row, index) => requests.Contains(index) ? With(row, requests[index]) : row)
            .Concat(requests[null]);
    }

    private static int? ActionOf(AuditEntry request, ILookup<long, (int Index, AuditEntry Item)> byTime)
    {
        var period = request.TimeMs / SameResourceMs;
        var candidates =
            from row in byTime[period - 1].Concat(byTime[period]).Concat(byTime[period + 1])
            let isSameResource = row.Item.Name == request.Name
            let distance = Math.Abs(row.Item.TimeMs - request.TimeMs)
            where distance <= (isSameResource ? SameResourceMs : OtherResourceMs)
            orderby isSameResource descending, distance
            select (int?)row.Index;
        return candidates.FirstOrDefault();
    }

    private static AuditEntry With(AuditEntry action, IEnumerable<AuditEntry> requests)
    {
        var details = requests.OrderBy(request => request.TimeMs).Select(request => Describe(request, action));
        var first = requests.First();
        return action with
        {
            Details = string.Join("; ", details.Where(text => text.Length > 0)),
            Client = $"{action.Client}, as {first.Who}",
        };
    }

    private static string Describe(AuditEntry request, AuditEntry action)
    {
        string?[] parts =
        [
            request.Action == action.Action && request.Name == action.Name ? null : $"{request.Action} {request.Name}",
            request.Details,
            action.Failure is null ? request.Failure : null,
        ];
        return string.Join(": ", parts.Where(part => !string.IsNullOrEmpty(part)));
    }
}
