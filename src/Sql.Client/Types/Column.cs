namespace Platform.Sql.Types;

/// <summary>The part of a record that holds a column.</summary>
internal enum ColumnRole
{
    Value,
    Key,
    Headers,
}

internal sealed record Column(string Name, SqlType Type, ColumnRole Role = ColumnRole.Value)
{
    /// <summary>The name in <c>HEADER('name')</c>. Null for a column with all headers, and for other columns.</summary>
    public string? HeaderKey { get; init; }
}
