namespace Platform.Sql.Values;

internal sealed class JavaDateTimeFormat
{
    /// <summary>Throws EvaluationException if the pattern is invalid.</summary>
    public static JavaDateTimeFormat Of(string pattern) => throw new NotImplementedException();

    /// <summary>Returns milliseconds since the epoch. Text without a zone is in UTC. Throws EvaluationException.</summary>
    public long ParseTimestamp(string text) => throw new NotImplementedException();
}
