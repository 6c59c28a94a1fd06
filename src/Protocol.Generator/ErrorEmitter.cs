using System.Collections.Generic;
using System.Linq;

namespace Platform.Protocol.Generator;

/// <summary>Writes <c>ToError</c>: the answer to a request that failed as a whole. The error stands at the top of the response, or, where
/// it has no place there, with each thing that was asked for.</summary>
internal static class ErrorEmitter
{
    private const string ErrorCode = "errorCode";
    private const string ErrorMessage = "errorMessage";

    public static void Emit(CodeWriter code, SchemaModel schema)
    {
        var (request, response) = (schema.Messages[0].Root, schema.Messages[1].Root);
        var values = AtTop(schema, response) ?? ForEach(schema, request, response);
        if (values is null)
            return;
        code.Line();
        code.Summary("Creates the response for a request that failed as a whole.");
        code.Line($"public {response.Name} ToError(ErrorCode error, string? message) => new() {{ {values} }};");
    }

    private static string? AtTop(SchemaModel schema, StructModel response) =>
        response.Fields.Any(field => field.Name == ErrorCode && field.Versions.Covers(schema.Versions)) ? Error(schema, response) : null;

    // Null for a request with several lists: what was asked for cannot be told from how.
    private static string? ForEach(SchemaModel schema, StructModel request, StructModel response)
    {
        var asked = request.Fields.Where(field => field.IsArray).ToList();
        var results = response.Fields.FirstOrDefault(HoldsErrors);
        if (asked.Count != 1 || results is null || Results(schema, response.Name, results, asked[0], "this", 0) is not { } values)
            return null;
        // Without a list all are meant, and none is named.
        return TypeMap.IsNullable(asked[0]) && response.Fields.Any(field => field.Name == ErrorCode)
            ? $"ErrorCode = {asked[0].PropertyName} is null ? error : default, {values}" : values;
    }

    private static string? Results(
        SchemaModel schema, string response, FieldModel results, FieldModel asked, string owner, int depth)
    {
        var item = $"item{depth}";
        var list = TypeMap.IsNullable(asked) ? $"({owner}.{asked.PropertyName} ?? new())" : $"{owner}.{asked.PropertyName}";
        var values = asked.Struct is { } parts ? FromStruct(schema, response, results.Struct!, parts, item, depth)
            : $"{FirstOfType(results.Struct!, asked.BaseType)} = {item}, {Error(schema, results.Struct!)}";
        return values is null ? null : $"{results.PropertyName} = {list}.ConvertAll({item} => new {response}.{results.Struct!.Name} {{ {values} }})";
    }

    // Null when a part of the answer would not say what it is about.
    private static string? FromStruct(
        SchemaModel schema, string response, StructModel result, StructModel asked, string item, int depth)
    {
        var values = result.Fields.Where(field => Identifies(asked, field)).Select(field => Copied(response, field, item)).ToList();
        var errors = result.Fields.Any(field => field.Name == ErrorCode) ? Error(schema, result) : values.Count == 0 ? null
            : Results(schema, response, result.Fields.First(HoldsErrors), asked.Fields.First(field => field.IsArray), item, depth + 1);
        return errors is null ? null : string.Join(", ", values.Append(errors));
    }

    // What has the same name names the same thing; with keys, only they do.
    private static bool Identifies(StructModel asked, FieldModel field) => asked.Fields.Any(other => other.Name == field.Name
        && other.BaseType == field.BaseType && !HoldsErrors(field) && (other.IsKey || !asked.Fields.Any(any => any.IsKey)));

    private static string Copied(string response, FieldModel field, string item) => field.Struct is not { } parts
        ? $"{field.PropertyName} = {item}.{field.PropertyName}"
        : $"{field.PropertyName} = {item}.{field.PropertyName}.ConvertAll(part => new {response}.{parts.Name} {{ "
            + string.Join(", ", parts.Fields.Select(inner => Copied(response, inner, "part"))) + " })";

    private static string FirstOfType(StructModel result, string type) =>
        result.Fields.First(field => field.BaseType == type && field.Name != ErrorMessage).PropertyName;

    private static bool HoldsErrors(FieldModel field) =>
        field.IsArray && field.Struct is { } inner && inner.Fields.Any(part => part.Name == ErrorCode || HoldsErrors(part));

    // Words go only where every version has room for them, or drops them.
    private static string Error(SchemaModel schema, StructModel owner) =>
        owner.Fields.Any(field => field.Name == ErrorMessage && (field.Ignorable || field.Versions.Covers(schema.Versions)))
            ? "ErrorCode = error, ErrorMessage = message" : "ErrorCode = error";
}
