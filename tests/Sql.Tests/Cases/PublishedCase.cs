using System.Text.Json;

namespace Platform.Sql.Tests.Cases;

/// <summary>One of ksqlDB's published cases. They belong to another project, so they are not in this repository.</summary>
/// <param name="File">The path within the folder of the cases.</param>
/// <param name="Place">The position in the file, from 1.</param>
/// <param name="Json">The case.</param>
internal sealed record PublishedCase(string File, int Place, JsonElement Json)
{
    private static readonly string[] Folders = ["query-validation-tests", "rest-query-validation-tests"];

    public static string? ContractDirectory { get; } = Environment.GetEnvironmentVariable("TEST_SQL_CONTRACT") is { Length: > 0 } path ? path : null;

    public string Name => Json.GetProperty("name").GetString()!;

    public string Id => $"{File}\t{Name}";

    public bool IsHttp => File.StartsWith("rest-", StringComparison.Ordinal);

    public bool ExpectsRejection => Json.Field("expectedException") is not null || Json.Field("expectedError") is not null;

    /// <summary>The case runs once for each.</summary>
    public IReadOnlyList<string> Formats => [.. Json.Items("format").Select(format => format.GetString()!).DefaultIfEmpty("")];

    public static IEnumerable<PublishedCase> ReadApplicable()
    {
        var root = Path.Combine(ContractDirectory!, "ksqldb-cases");
        var excluded = System.IO.File.ReadLines(Path.Combine(root, "not-applicable.tsv")).Select(line => line.Split('\t'))
            .Select(fields => $"{fields[1]}#{fields[2]}").ToHashSet();
        return Folders.SelectMany(folder => Directory.GetFiles(Path.Combine(root, folder), "*.json").Order(StringComparer.Ordinal)
                .SelectMany(path => JsonElement.Parse(System.IO.File.ReadAllText(path)).Items("tests")
                    .Select((json, index) => new PublishedCase($"{folder}/{Path.GetFileName(path)}", index + 1, json))))
            .Where(found => !excluded.Contains($"{found.File}#{found.Place}"));
    }
}

internal static class CaseJson
{
    /// <summary>Returns null for a field that is missing or null.</summary>
    public static JsonElement? Field(this JsonElement json, string name) =>
        json.ValueKind == JsonValueKind.Object && json.TryGetProperty(name, out var value) && value.ValueKind != JsonValueKind.Null ? value : null;

    public static string? Text(this JsonElement json, string name) => json.Field(name)?.ToString();

    public static List<JsonElement> Items(this JsonElement json, string name) => json.Field(name) is { } array ? [.. array.EnumerateArray()] : [];
}

internal sealed class CaseFailedException(string message) : Exception(message);
