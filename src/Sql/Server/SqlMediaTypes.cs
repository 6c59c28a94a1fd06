namespace Platform.Sql.Server;

internal static class SqlMediaTypes
{
    public const string Ksql = "application/vnd.ksql.v1+json";
    public const string Protobuf = "application/vnd.ksql.v1+protobuf";
    public const string Delimited = "application/vnd.ksqlapi.delimited.v1";

    public static bool Accepts(HttpContext context, string type) =>
        context.Request.Headers.Accept.ToString().Contains(type, StringComparison.OrdinalIgnoreCase);

    /// <summary>The streaming endpoints respond in lines unless the client accepts only JSON.</summary>
    public static bool PrefersJson(HttpContext context) => Accepts(context, "json") && !Accepts(context, Delimited);
}
