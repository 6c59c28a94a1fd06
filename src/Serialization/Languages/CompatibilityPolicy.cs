namespace Platform.Serialization.Languages;

/// <summary>How strictly schemas are compared, named as clients send it.</summary>
internal enum CompatibilityPolicy
{
    /// <summary>A property may only be added where the old schema let nothing stand in its place.</summary>
    STRICT,

    /// <summary>Properties are assumed not to have been written before the schema named them.</summary>
    LENIENT,

    /// <summary>
    /// As LENIENT, and tables of Flink and of Iceberg's format 2 can hold the records and go on with the new schema.
    /// </summary>
    LOGICAL,
}
