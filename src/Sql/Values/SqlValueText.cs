using Platform.Sql.Types;

namespace Platform.Sql.Values;

internal static class SqlValueText
{
    /// <summary>The text that CAST to STRING returns. Null is "null".</summary>
    public static string Of(SqlType type, Value value) => throw new NotImplementedException();
}
