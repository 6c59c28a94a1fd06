using Platform.Serialization.Values;

namespace Platform.Serialization.Mapping;

internal sealed partial class JsonValueReader
{
    /// <summary>An exception takes about as long as reading this many values.</summary>
    private const int FailedAttemptCost = 100;

    private const int WorstRank = 3;

    private Value ReadUnion(DataType union, JsonElement json, int depth)
    {
        if (json.ValueKind == JsonValueKind.Object && !style.IsLiteral && json.GetPropertyCount() == 1)
        {
            var wrapper = json.EnumerateObject().First();
            if (union.IndexOf(wrapper.Name) is var named and >= 0)
                return Read(union.BranchArray[named], wrapper.Value, depth).InBranch(named);
        }
        if (json.ValueKind == JsonValueKind.Null && union.IndexOf("null") is var nullBranch and >= 0)
            return Value.Null.InBranch(nullBranch);
        if (style.NamesUnionBranches)
        {
            var wrappers = union.Branches.Select(branch => branch.Kind == DataKind.Null ? "null" : $"{{\"{branch.BranchName}\": …}}");
            throw new DataMismatchException($"one of {string.Join(", ", wrappers)} is expected, not {JsonScalarReader.Show(json)}");
        }
        // A single candidate reports its own, more precise error.
        if (union.WithoutNull is var only && only != union)
            return Read(only, json, depth).InBranch(Array.IndexOf(union.BranchArray, only));
        return ReadFirstThatFits(union, json, depth);
    }

    private Value ReadFirstThatFits(DataType union, JsonElement json, int depth)
    {
        for (var rank = 0; rank <= WorstRank; rank++)
        {
            for (var index = 0; index < union.BranchArray.Length; index++)
            {
                var branch = union.BranchArray[index];
                if (Rank(branch, json) == rank && TryRead(branch, json, depth, out var value))
                    return value.InBranch(index);
            }
        }
        throw new DataMismatchException(JsonScalarReader.Mismatch(union, json));
    }

    // Exact types are tried before those that round, and those before types that interpret the JSON.
    private static int Rank(DataType branch, JsonElement json) => (json.ValueKind, branch.Kind) switch
    {
        (JsonValueKind.Number, >= DataKind.Int32 and <= DataKind.UInt64) => 0,
        (JsonValueKind.Number, DataKind.Decimal) => 0,
        (JsonValueKind.Number, DataKind.Double) => 1,
        (JsonValueKind.Number, DataKind.Float) => 2,
        (JsonValueKind.Number, _) => WorstRank,
        (JsonValueKind.String, (>= DataKind.Int32 and <= DataKind.Decimal) or DataKind.Bytes) => WorstRank,
        _ => 0,
    };

    private bool TryRead(DataType branch, JsonElement json, int depth, out Value value)
    {
        if (json.ValueKind is not (JsonValueKind.Object or JsonValueKind.Array))
            return JsonScalarReader.TryRead(branch, json, style, out value) is null;
        value = Value.Absent;
        if (!HasShapeOf(branch, json))
            return false;
        try
        {
            value = Read(branch, json, depth);
            return true;
        }
        catch (DataMismatchException) when (_budget >= 0)
        {
            // Nested unions multiply the attempts.
            Spend(FailedAttemptCost);
            return false;
        }
    }

    private static bool HasShapeOf(DataType branch, JsonElement json) => (branch.Kind, json.ValueKind) switch
    {
        (DataKind.Any, _) or (DataKind.Array, JsonValueKind.Array) or (DataKind.Map, JsonValueKind.Object) => true,
        (DataKind.Struct, JsonValueKind.Object) => branch.IsOpen || json.EnumerateObject().All(member => branch.IndexOf(member.Name) >= 0),
        _ => false,
    };
}
