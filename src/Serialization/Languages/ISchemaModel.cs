using Platform.Serialization.Schemas;

namespace Platform.Serialization.Languages;

/// <summary>A schema of any type, read and resolved.</summary>
internal interface ISchemaModel
{
    /// <summary>One of <see cref="SchemaTypes"/>.</summary>
    string SchemaType { get; }

    /// <summary>True when the data itself, not something within it, has a field of this name.</summary>
    bool HasTopLevelField(string name);

    /// <summary>
    /// Why data written with <paramref name="writer"/>, which is of the same type, cannot be read with this schema.
    /// </summary>
    IReadOnlyList<IIncompatibility> ProblemsReading(
        ISchemaModel writer, CompatibilityPolicy policy, CancellationToken cancellation = default);

    /// <summary>The schema as the type of a table's rows.</summary>
    /// <exception cref="LogicalTypeException">It is none.</exception>
    LogicalType ToLogicalType();
}
