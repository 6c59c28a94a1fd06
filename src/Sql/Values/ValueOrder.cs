namespace Platform.Sql.Values;

/// <summary>Orders two values of the same primitive SQL type. Null comes first.</summary>
internal static class ValueOrder
{
    public static int Compare(Value left, Value right) => throw new NotImplementedException();
}
