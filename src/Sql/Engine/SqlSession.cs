using Platform.Sql.Catalog;
using Platform.Sql.Parsing;
using Platform.Sql.Syntax;

namespace Platform.Sql.Engine;

/// <summary>The properties and variables of one request. SET and DEFINE change them for its remaining statements.</summary>
internal sealed record SqlSession(SqlCaller Caller, SqlSettings Settings, IReadOnlyDictionary<string, string> Variables)
{
    /// <summary>Asks another server about its queries, as the caller.</summary>
    public required RemoteStatuses RemoteStatuses { get; init; }

    public Statement Parse(ScriptPart part, SqlCatalog catalog) => StatementParser.Parse(part, catalog.Types, Variables);

    /// <summary>Returns the session after a SET, UNSET, DEFINE or UNDEFINE, or null for any other statement.</summary>
    public SqlSession? After(Statement statement)
    {
        if (statement is SetProperty set)
            return this with { Settings = Settings.With(set.Name, set.Value, set.Position) };
        if (statement is not DefineVariable define)
            return null;
        var variables = new Dictionary<string, string>(Variables, StringComparer.OrdinalIgnoreCase);
        variables.Remove(define.Name);
        if (define.Value is not null)
            variables[define.Name] = define.Value;
        return this with { Variables = variables };
    }
}
