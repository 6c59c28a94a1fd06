using Platform.Sql.Types;
using Platform.Sql.Values;

namespace Platform.Sql.Expressions;

/// <summary>Creates arrays, maps and structs, and reads their parts.</summary>
internal static class NestedValues
{
    /// <summary>The types inside a type. Each lambda can double them, so the length of a statement does not bound them.</summary>
    private const int MaxTypeSize = 100_000;

    public static Operand CreateArray(Operand[] items)
    {
        var operands = Unify(items, "ARRAY");
        return Create(SqlType.Array(operands[0].Type), operands, Value.FromArray);
    }

    public static Operand CreateMap(Operand[] keys, Operand[] values)
    {
        Operand[] operands = [.. Unify(keys, "the keys of MAP"), .. Unify(values, "MAP")];
        var count = keys.Length;
        return Create(SqlType.Map(operands[0].Type, operands[^1].Type), operands, parts =>
        {
            var entries = new OrderedDictionary<Value, Value>(count);
            for (var index = 0; index < count; index++)
                entries[parts[index]] = parts[count + index];
            return Value.FromMap([.. entries]);
        });
    }

    public static Operand CreateStruct(string[] names, Operand[] values) =>
        Create(SqlType.Struct(names.Zip(values, (name, value) => new SqlField(name, value.Type))), values, Value.FromArray);

    public static Operand Field(Operand operand, string name)
    {
        if (operand.Type.Kind != SqlKind.Struct)
            throw new SqlException($"->{name} needs a STRUCT, but the operand is {operand.Type}.");
        var index = TypeWidening.IndexOfField(operand.Type, name);
        if (index < 0)
            throw new SqlException($"The field {Identifiers.Quote(name)} does not exist in {operand.Type}.");
        var evaluate = operand.Evaluate;
        return new Operand(operand.Type.Fields[index].Type, row => evaluate(row) is { IsNull: false } value ? value.AsArray().Span[index] : Value.Null);
    }

    public static Operand Subscript(Operand operand, Operand index)
    {
        var isArray = operand.Type.Kind == SqlKind.Array;
        if (!isArray && operand.Type.Kind != SqlKind.Map)
            throw new SqlException($"A subscript needs an ARRAY or a MAP, but the operand is {operand.Type}.");
        var indexType = isArray ? SqlType.BigInt : operand.Type.Key!;
        if (TypeWidening.Common(indexType, index.Type) != indexType)
            throw new SqlException($"A subscript of {operand.Type} must be {(isArray ? SqlType.Integer : indexType)}, but it is {index.Type}.", index.Position);
        var collection = operand.Evaluate;
        var position = index.ConvertTo(indexType).Evaluate;
        return new Operand(operand.Type.Item!, row =>
        {
            if (collection(row) is not { IsNull: false } value || position(row) is not { IsNull: false } key)
                return Value.Null;
            return isArray ? ItemAt(value.AsArray().Span, key.AsInt64()) : ValueOf(value.AsMap().Span, key);
        });
    }

    public static void CheckSize(SqlType type)
    {
        var size = 0;
        if (type.Contains(_ => ++size > MaxTypeSize))
            throw new SqlException($"The type of the expression has more than the limit of {MaxTypeSize} nested fields.");
    }

    private static Value ItemAt(ReadOnlySpan<Value> items, long position)
    {
        var index = position < 0 ? items.Length + position : position - 1;
        return index >= 0 && index < items.Length ? items[(int)index] : Value.Null;
    }

    private static Value ValueOf(ReadOnlySpan<KeyValuePair<Value, Value>> entries, Value key)
    {
        foreach (var entry in entries)
        {
            if (entry.Key == key)
                return entry.Value;
        }
        return Value.Null;
    }

    private static Operand[] Unify(Operand[] items, string construct)
    {
        if (Array.TrueForAll(items, item => item.Type.Kind == SqlKind.Null))
            throw new SqlException($"The type of {construct} is unknown. Supply at least one value with a type, such as CAST(NULL AS STRING).");
        return Coercion.Unify(items, construct);
    }

    private static Operand Create(SqlType type, Operand[] parts, Func<Value[], Value> assemble)
    {
        CheckSize(type);
        var evaluators = Array.ConvertAll(parts, part => part.Evaluate);
        Value Evaluate(Value[] row)
        {
            var values = new Value[evaluators.Length];
            for (var index = 0; index < values.Length; index++)
                values[index] = evaluators[index](row);
            return assemble(values);
        }

        return Array.TrueForAll(parts, part => part.IsLiteral) ? Operand.Literal(type, Evaluate([])) : new Operand(type, Evaluate);
    }
}
