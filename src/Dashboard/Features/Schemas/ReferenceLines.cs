using Platform.Serialization.Registry;

namespace Platform.Dashboard.Features.Schemas;

/// <summary>References of a schema as people type them: name, subject and version, one a line.</summary>
internal static class ReferenceLines
{
    public static string Write(IEnumerable<RegistryReference> references) =>
        string.Join('\n', references.Select(one => string.Create(CultureInfo.InvariantCulture, $"{one.Name} {one.Subject} {one.Version}")));

    /// <summary>The references; null when a line is none.</summary>
    public static IReadOnlyList<RegistryReference>? Read(string text)
    {
        var references = new List<RegistryReference>();
        foreach (var line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            if (line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is not [var name, var subject, var number]
                || !int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var version))
                return null;
            references.Add(new RegistryReference(name, subject, version));
        }
        return references;
    }
}
