namespace Platform.Broker.Schemas;

internal static partial class SchemaLog
{
    [LoggerMessage(LogLevel.Warning,
        "{Topic} cannot be read, so records with new schemas cannot be validated and producers must retry")]
    public static partial void SchemaTopicUnreadable(this ILogger logger, Exception error, string topic);
}
