namespace Platform.Sql.Engine;

/// <summary>ksqlDB's error codes. The first three digits are the HTTP status.</summary>
internal static class SqlErrorCodes
{
    public const int BadRequest = 40000;
    public const int BadStatement = 40001;
    public const int WrongEndpoint = 40002;
    public const int TooManyQueries = 40003;
    public const int Forbidden = 40301;
    public const int NotFound = 40400;
    public const int AssertionFailed = 41700;
    public const int ServerError = 50000;
    public const int CommandNotApplied = 50301;
    public const int Unavailable = 50302;
}

/// <summary>A request fails for another reason than the text of its statement.</summary>
internal sealed class SqlServiceException(int code, string message) : Exception(message)
{
    public int Code => code;
}
