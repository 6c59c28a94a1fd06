namespace Platform.Sql.Functions;

internal enum FunctionKind
{
    Scalar,
    Aggregate,
    Table,
}

internal static class FunctionCatalog
{
    public static FunctionKind? KindOf(string name) => throw new NotImplementedException();
}
