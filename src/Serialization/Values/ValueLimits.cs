namespace Platform.Serialization.Values;

/// <summary>Limits that keep time and memory linear in the size of a record. docs/reference/serialization.md lists them.</summary>
internal static class ValueLimits
{
    /// <summary>Levels of nested structs, arrays and maps. A recursive schema has no limit of its own.</summary>
    public const int MaxDepth = 128;

    /// <summary>Values that any record may expand to. Avro's null and empty record take no bytes, so size alone does not bound them.</summary>
    public const long BaseValues = 1_000_000;

    /// <summary>Further values allowed for each byte of the record.</summary>
    public const long ValuesPerByte = 8;

    /// <summary>Bytes that default values may add to one record.</summary>
    public const long MaxDefaultBytes = 16 * 1024 * 1024;

    public static long ValuesFor(int bytes) => BaseValues + (ValuesPerByte * bytes);

    public static void CheckDepth(int depth)
    {
        if (depth >= MaxDepth)
            throw new DataMismatchException($"the value is nested deeper than the limit of {MaxDepth} levels");
    }
}
