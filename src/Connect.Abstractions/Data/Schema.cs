namespace Platform.Connect;

/// <summary>A field of a struct schema.</summary>
/// <param name="Name">The name of the field.</param>
/// <param name="Schema">The schema of its values.</param>
public sealed record SchemaField(string Name, Schema Schema);

/// <summary>A Kafka Connect schema. Schemas are immutable and are compared by content. Derive one with <c>with</c>.</summary>
/// <remarks>Converters and transformations cache by schema, so create each schema once and reuse it for all records.</remarks>
public sealed partial record Schema
{
    // These are derived from the properties, so a copy starts without them.
    private DataType? _dataType;
    private LogicalKind? _logical;
    private int _hash;

    /// <summary>Creates a required schema without a name.</summary>
    public Schema(SchemaType type) => Type = type;

    private Schema(Schema original)
    {
        Type = original.Type;
        IsOptional = original.IsOptional;
        Default = original.Default;
        Name = original.Name;
        Version = original.Version;
        Doc = original.Doc;
        Parameters = original.Parameters;
        Fields = original.Fields;
        KeySchema = original.KeySchema;
        ValueSchema = original.ValueSchema;
    }

    /// <summary>The plain type.</summary>
    public SchemaType Type { get; init; }

    /// <summary>Whether the value may be null.</summary>
    public bool IsOptional { get; init; }

    /// <summary>The default value. <see cref="Value.IsNull"/> is true if there is none.</summary>
    public Value Default { get; init; }

    /// <summary>The name of a struct or a logical type.</summary>
    public string? Name { get; init; }

    /// <summary>The version of the named schema.</summary>
    public int? Version { get; init; }

    /// <summary>A description for people.</summary>
    public string? Doc { get; init; }

    /// <summary>Further properties, such as the scale of a decimal, in the order in which converters write them.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Parameters { get; init; } = [];

    /// <summary>The fields of a struct.</summary>
    public IReadOnlyList<SchemaField> Fields { get; init; } = [];

    /// <summary>The schema of a map's keys.</summary>
    public Schema? KeySchema { get; init; }

    /// <summary>The schema of a map's values or an array's items.</summary>
    public Schema? ValueSchema { get; init; }

    /// <summary>The logical type that <see cref="Name"/> stands for.</summary>
    public LogicalKind Logical => _logical ??= LogicalKindOf(Name);

    /// <summary>The equivalent type of the typed value model. Structs of this schema have this type.</summary>
    public DataType DataType => _dataType ??= CreateDataType();

    /// <summary>Gets a parameter, or null.</summary>
    public string? Parameter(string name)
    {
        foreach (var parameter in Parameters)
        {
            if (parameter.Key == name)
                return parameter.Value;
        }
        return null;
    }

    /// <summary>Returns a copy that has the parameter.</summary>
    public Schema WithParameter(string name, string value) => this with { Parameters = [.. Parameters.Where(other => other.Key != name), new(name, value)] };

    /// <summary>Returns a copy whose value may be null.</summary>
    public Schema Optional() => IsOptional ? this : this with { IsOptional = true };

    /// <summary>Finds a field of a struct. Returns -1 if there is none.</summary>
    public int IndexOf(string field) => Type == SchemaType.Struct ? DataType.IndexOf(field) : -1;

    /// <summary>Creates a struct with one value for each field, in order. An unset field is <see cref="Value.Null"/>. The array is not copied.</summary>
    public StructValue NewStruct(params Value[] values) => new(DataType, values);

    /// <summary>Compares all properties.</summary>
    public bool Equals(Schema? other)
    {
        if (ReferenceEquals(this, other))
            return true;
        if (other is null || GetHashCode() != other.GetHashCode())
            return false;
        if ((Type, IsOptional, Name, Version, Doc) != (other.Type, other.IsOptional, other.Name, other.Version, other.Doc))
            return false;
        if (Default.IsNull ? !other.Default.IsNull : Default != other.Default)
            return false;
        return KeySchema == other.KeySchema && ValueSchema == other.ValueSchema && Fields.SequenceEqual(other.Fields)
            && Parameters.Count == other.Parameters.Count && Parameters.All(parameter => other.Parameter(parameter.Key) == parameter.Value);
    }

    /// <inheritdoc/>
    public override int GetHashCode()
    {
        if (_hash != 0)
            return _hash;
        var hash = new HashCode();
        hash.Add((Type, IsOptional, Name, Version, KeySchema, ValueSchema));
        foreach (var field in Fields)
            hash.Add(field);
        return _hash = hash.ToHashCode() | 1;
    }

    /// <summary>Prints the name and the type, as Apache Kafka does in its messages.</summary>
    public override string ToString()
    {
        var type = Type.ToString().ToUpperInvariant();
        return Name is null ? $"Schema{{{type}}}" : $"Schema{{{Name}:{type}}}";
    }

    private DataType CreateDataType() => Logical switch
    {
        LogicalKind.Decimal => new DataType(DataKind.Decimal) { Scale = Scale },
        LogicalKind.Date => DataType.Of(DataKind.Date),
        LogicalKind.Time => DataType.Of(DataKind.Time, TimeUnit.Milliseconds),
        LogicalKind.Timestamp => DataType.Of(DataKind.Timestamp, TimeUnit.Milliseconds),
        _ => CreatePlainDataType(),
    };

    private DataType CreatePlainDataType() => Type switch
    {
        SchemaType.Int8 or SchemaType.Int16 or SchemaType.Int32 => DataType.Of(DataKind.Int32),
        SchemaType.Int64 => DataType.Of(DataKind.Int64),
        SchemaType.Float32 => DataType.Of(DataKind.Float),
        SchemaType.Float64 => DataType.Of(DataKind.Double),
        SchemaType.Boolean => DataType.Of(DataKind.Boolean),
        SchemaType.String => DataType.Of(DataKind.String),
        SchemaType.Bytes => DataType.Of(DataKind.Bytes),
        SchemaType.Array => DataType.Array(MemberType(ValueSchema)),
        SchemaType.Map => DataType.Map(MemberType(KeySchema), MemberType(ValueSchema)),
        _ => DataType.Struct(Name, Fields.Select(field => new Field(field.Name, MemberType(field.Schema)))),
    };

    private static DataType MemberType(Schema? member)
    {
        if (member is null)
            return DataType.Any;
        return member.IsOptional ? DataType.Union(DataType.Of(DataKind.Null), member.DataType) : member.DataType;
    }
}
