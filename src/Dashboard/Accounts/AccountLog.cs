using Microsoft.Extensions.Logging;

namespace Platform.Dashboard.Accounts;

internal static partial class AccountLog
{
    [LoggerMessage(LogLevel.Error, "Cannot read the users file, so the previously loaded users stay in effect: {Failure}")]
    public static partial void UsersUnreadable(this ILogger logger, string failure);

    [LoggerMessage(LogLevel.Warning, "Rejected sign-ins since the last report: {Count}. The latest came from {Address} ({Reason})")]
    public static partial void SignInsRefused(this ILogger logger, int count, string address, string reason);

    [LoggerMessage(LogLevel.Warning, "Cannot persist signed-out sessions in {Directory}: {Failure}")]
    public static partial void EndsNotKept(this ILogger logger, string directory, string failure);
}
