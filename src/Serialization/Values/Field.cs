using System.Text;

namespace Platform.Serialization.Values;

/// <summary>A field of a struct type.</summary>
/// <param name="name">The name of the field in the schema.</param>
/// <param name="type">The type of its values.</param>
public sealed class Field(string name, DataType type)
{
    /// <summary>The name of the field in the schema.</summary>
    public string Name { get; } = name;

    /// <summary>The type of its values.</summary>
    public DataType Type { get; } = type;

    /// <summary>Whether a struct may leave the field unset.</summary>
    public bool IsOptional { get; init; }

    /// <summary>The value that readers get if the field is not set. <see cref="Value.Absent"/> if the schema defines none.</summary>
    public Value Default { get; internal set; }

    /// <summary>The Protobuf <c>oneof</c> that the field belongs to. At most one field of a oneof is set.</summary>
    public string? Oneof { get; internal init; }

    /// <summary>The name of the field in Protobuf's JSON mapping. For other formats it equals <see cref="Name"/>.</summary>
    public string JsonName { get => field ?? Name; internal init; }

    /// <summary>Whether null in JSON means that the field is not set, as in Protobuf's JSON mapping.</summary>
    internal bool IsUnsetByNull { get; init; }

    internal byte[] Utf8Name => field ??= Encoding.UTF8.GetBytes(Name);

    internal byte[] Utf8JsonName => field ??= JsonName == Name ? Utf8Name : Encoding.UTF8.GetBytes(JsonName);
}
