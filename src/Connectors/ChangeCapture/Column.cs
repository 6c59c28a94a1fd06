namespace Platform.Connectors.ChangeCapture;

/// <summary>The representation of a database type in records.</summary>
/// <param name="Schema">The required schema.</param>
/// <param name="Convert">Converts a raw value that is not null. A raw value is the database's text, binary data, or a number.</param>
internal sealed record ColumnType(Schema Schema, Func<Value, Value> Convert)
{
    /// <summary>The value that stands for NULL. Only a mask replaces it.</summary>
    public Value Null { get; init; } = Value.Null;

    /// <summary>The raw value that stands for a NOT NULL column that the log omits, and for a default that a function computes.</summary>
    public Value Zero { get; init; } = "";

    public static ColumnType Unchanged(Schema schema) => new(schema, raw => raw);
}

/// <summary>A column of a captured table.</summary>
/// <param name="Name">The name in the database.</param>
/// <param name="TypeName">The name of its database type.</param>
/// <param name="Type">Null if records cannot represent the type.</param>
/// <param name="IsOptional">Whether it accepts NULL.</param>
internal sealed record Column(string Name, string TypeName, ColumnType? Type, bool IsOptional)
{
    /// <summary>The raw default value, or null.</summary>
    public Value Default { get; init; }

    /// <summary>The declared number of characters or digits.</summary>
    public int? Length { get; init; }

    public int? Scale { get; init; }
}
