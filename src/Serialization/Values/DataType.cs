using System.Collections.Concurrent;

namespace Platform.Serialization.Values;

/// <summary>The type of a <see cref="Value"/>, independent of the schema format. Types are compared by reference, because a struct may
/// contain itself.</summary>
public sealed class DataType
{
    private static readonly ConcurrentDictionary<(DataKind Kind, TimeUnit Unit), DataType> Scalars = new();

    private Field[] _fields = [];
    private Dictionary<string, int>? _indexByName;

    internal DataType(DataKind kind) => Kind = kind;

    /// <summary>The type of JSON without a schema.</summary>
    public static DataType Any { get; } = new(DataKind.Any);

    /// <summary>The kind of the type.</summary>
    public DataKind Kind { get; }

    /// <summary>The full name of a struct, enum or Avro <c>fixed</c> type, if it has one.</summary>
    public string? Name { get; internal init; }

    /// <summary>The maximum number of digits of a decimal; null if unlimited.</summary>
    public int? Precision { get; internal init; }

    /// <summary>The number of digits after the point of a decimal; null if each value has its own scale.</summary>
    public int? Scale { get; internal init; }

    /// <summary>The length in bytes of an Avro <c>fixed</c> type.</summary>
    public int? Size { get; internal init; }

    /// <summary>The precision of a time or timestamp.</summary>
    public TimeUnit Unit { get; internal init; } = TimeUnit.Nanoseconds;

    /// <summary>The symbols of an enum.</summary>
    public IReadOnlyList<string> Symbols => SymbolArray;

    /// <summary>The type of a map's keys. <see cref="Any"/> for other kinds.</summary>
    public DataType Keys { get => field ?? Any; internal init; }

    /// <summary>The type of an array's items or a map's values. <see cref="Any"/> for other kinds.</summary>
    public DataType Items { get => field ?? Any; internal init; }

    /// <summary>The fields of a struct.</summary>
    public IReadOnlyList<Field> Fields => _fields;

    /// <summary>The branches of a union.</summary>
    public IReadOnlyList<DataType> Branches => BranchArray;

    /// <summary>Whether null is a value of this type.</summary>
    public bool IsNullable => Kind is DataKind.Null or DataKind.Any || System.Array.Exists(BranchArray, branch => branch.Kind == DataKind.Null);

    /// <summary>The only branch of a union other than null; otherwise this type.</summary>
    public DataType WithoutNull => BranchArray switch
    {
        [var only] => only,
        [{ Kind: DataKind.Null }, var other] => other,
        [var other, { Kind: DataKind.Null }] => other,
        _ => this,
    };

    // The codecs read these arrays for every value, and an interface call would cost more than the rest of their work.
    internal string[] SymbolArray { get; init; } = [];

    internal DataType[] BranchArray { get; init; } = [];

    /// <summary>The fields. They are set after the struct is created, so that they can refer to it.</summary>
    internal Field[] FieldArray
    {
        get => _fields;
        set
        {
            _fields = value;
            RequiredFields = value.Count(one => !one.IsOptional);
        }
    }

    internal int RequiredFields { get; private set; }

    /// <summary>Whether an enum accepts numbers without a symbol (Protobuf), or a struct accepts undeclared fields (JSON Schema).</summary>
    internal bool IsOpen { get; init; }

    /// <summary>Whether a timestamp may be written without a time zone, which then means UTC.</summary>
    internal bool AssumesUtc { get; init; }

    /// <summary>Whether a date or time is stored as a count of days or units (Avro), so that JSON may give that number.</summary>
    internal bool IsCounted { get; init; }

    /// <summary>Set for <c>google.protobuf.Any</c>, whose JSON form shows the message that it contains.</summary>
    internal IMessagePacker? Packer { get; init; }

    /// <summary>The name of this type as a union branch in Avro's JSON encoding.</summary>
    internal string BranchName => Name ?? Kind switch
    {
        DataKind.Int32 or DataKind.Date => "int",
        DataKind.Time when Unit == TimeUnit.Milliseconds => "int",
        DataKind.Int64 or DataKind.Time or DataKind.Timestamp or DataKind.LocalTimestamp => "long",
        DataKind.Bytes or DataKind.Decimal => "bytes",
        DataKind.String or DataKind.Uuid => "string",
        _ => Kind.ToString().ToLowerInvariant(),
    };

    /// <summary>Creates a type that has no parameters, or a time type with the given unit.</summary>
    public static DataType Of(DataKind kind, TimeUnit unit = TimeUnit.Nanoseconds)
    {
        if (kind is DataKind.Enum or DataKind.Array or DataKind.Map or DataKind.Struct or DataKind.Union)
            throw new ArgumentException($"Use DataType.{kind} to create this type.", nameof(kind));
        // Scalar types are immutable. Sharing them keeps a schema with thousands of fields in the CPU cache.
        return Scalars.GetOrAdd((kind, unit), static key => new DataType(key.Kind) { Unit = key.Unit });
    }

    /// <summary>Creates a decimal type.</summary>
    public static DataType Decimal(int precision, int scale) => new(DataKind.Decimal) { Precision = precision, Scale = scale };

    /// <summary>Creates an enum type.</summary>
    public static DataType Enum(string name, params IEnumerable<string> symbols) => new(DataKind.Enum) { Name = name, SymbolArray = [.. symbols] };

    /// <summary>Creates an array type.</summary>
    public static DataType Array(DataType items) => new(DataKind.Array) { Items = items };

    /// <summary>Creates a map type.</summary>
    public static DataType Map(DataType keys, DataType values) => new(DataKind.Map) { Keys = keys, Items = values };

    /// <summary>Creates a struct type.</summary>
    public static DataType Struct(string? name, params IEnumerable<Field> fields) => new(DataKind.Struct) { Name = name, FieldArray = [.. fields] };

    /// <summary>Creates a union type.</summary>
    public static DataType Union(params IEnumerable<DataType> branches) => new(DataKind.Union) { BranchArray = [.. branches] };

    /// <summary>Finds a field, an enum symbol or a union branch by name. Returns -1 if there is none.</summary>
    public int IndexOf(string name)
    {
        // Two threads may both build the index; they get equal results.
        if (Volatile.Read(ref _indexByName) is not { } index)
            Volatile.Write(ref _indexByName, index = IndexNames());
        return index.GetValueOrDefault(name, -1);
    }

    /// <inheritdoc/>
    public override string ToString() => Kind switch
    {
        DataKind.Decimal when Precision is not null => string.Create(CultureInfo.InvariantCulture, $"decimal({Precision}, {Scale})"),
        DataKind.Union => string.Join(" or ", Branches),
        _ => Name ?? Kind.ToString().ToLowerInvariant(),
    };

    private Dictionary<string, int> IndexNames()
    {
        var index = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach (var (position, symbol) in SymbolArray.Index())
            index.TryAdd(symbol, position);
        foreach (var (position, branch) in BranchArray.Index())
            index.TryAdd(branch.BranchName, position);
        foreach (var (position, field) in _fields.Index())
            index.TryAdd(field.Name, position);
        foreach (var (position, field) in _fields.Index())
            index.TryAdd(field.JsonName, position);
        return index;
    }
}
