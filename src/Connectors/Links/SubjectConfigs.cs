using System.Text.Json.Nodes;
using Platform.Operations.Copying;
using Platform.Serialization.Registry;

namespace Platform.Connectors.Links;

/// <summary>
/// Follows the configs of the subjects that both registries have. It replaces only a config that was equal in both, so
/// a change in the target stays, and is reported. Not thread-safe.
/// </summary>
internal sealed class SubjectConfigs(LinkedRegistry source, LinkedRegistry target)
{
    /// <summary>No route lists the configs, so a large registry is compared in turns.</summary>
    private const int SubjectsPerRun = 50;

    /// <summary>By subject, the config that both registries last had; null if neither had one.</summary>
    private readonly Dictionary<string, JsonNode?> _common = [];

    /// <summary>The subjects with a difference, which every run compares.</summary>
    private HashSet<string> _reported = [];

    private int _next;

    public void OnCopied(string subject, JsonNode? config) => _common[subject] = config;

    /// <param name="subjects">The subjects of both registries, in a stable order.</param>
    /// <param name="result">Receives the differences that remain.</param>
    /// <param name="comparesAll">False if this run takes only its turn of the subjects.</param>
    /// <param name="isDryRun">Whether nothing is changed.</param>
    /// <param name="cancellation">Cancels the requests.</param>
    public async Task RunAsync(List<string> subjects, SchemaComparison result, bool comparesAll, bool isDryRun,
        CancellationToken cancellation)
    {
        _next = _next < subjects.Count ? _next : 0;
        var due = comparesAll
            ? subjects
            : subjects.Skip(_next).Take(SubjectsPerRun).Union(subjects.Where(_reported.Contains));
        var reported = new HashSet<string>();
        foreach (var subject in due.ToList())
        {
            var config = await CopyAsync(subject, isDryRun, cancellation);
            var mode = await FindMissingModeAsync(subject, cancellation);
            foreach (var problem in new[] { config, mode }.OfType<string>())
            {
                result.AddDivergence(DifferenceKind.Schema, subject, problem);
                reported.Add(subject);
            }
        }
        _reported = reported;
        _next += SubjectsPerRun;
    }

    /// <summary>Returns the difference that remains, or null.</summary>
    private async Task<string?> CopyAsync(string subject, bool isDryRun, CancellationToken cancellation)
    {
        var path = $"config/{Uri.EscapeDataString(subject)}";
        try
        {
            var wanted = await source.SendAsync(HttpMethod.Get, path, null, cancellation);
            var current = await target.SendAsync(HttpMethod.Get, path, null, cancellation);
            var isEqual = RegistryConfigs.AreEqual(wanted, current);
            if (!isEqual && !RegistryConfigs.AreEqual(_common.GetValueOrDefault(subject), current))
                return $"The subject {subject} keeps another config in the target. Change it in one of the registries.";
            if (!isEqual && !isDryRun)
            {
                // A PUT keeps the fields that it omits.
                await target.SendAsync(HttpMethod.Delete, path, null, cancellation);
                _common.Remove(subject);
                if (wanted is JsonObject { Count: > 0 } fields)
                    await target.SendAsync(HttpMethod.Put, path, RegistryConfigs.RequestOf(fields), cancellation);
            }
            _common[subject] = wanted;
            return null;
        }
        catch (RegistryException error) when (error.InnerException is null)
        {
            return $"The config of the subject {subject} is not copied: {error.Message}";
        }
    }

    // The link does not copy a mode, because its own imports change that of the target.
    private async Task<string?> FindMissingModeAsync(string subject, CancellationToken cancellation)
    {
        var path = $"mode/{Uri.EscapeDataString(subject)}";
        try
        {
            var mode = (string?)(await source.SendAsync(HttpMethod.Get, path, null, cancellation))?["mode"];
            if (mode?.StartsWith("READONLY", StringComparison.Ordinal) != true)
                return null;
            var current = await target.SendAsync(HttpMethod.Get, path, null, cancellation);
            return mode == (string?)current?["mode"]
                ? null
                : $"The mode {mode} of the subject {subject} is not copied. Set it in the target.";
        }
        catch (RegistryException error) when (error.InnerException is null)
        {
            // Not every registry has modes, or lets a link read them.
            return null;
        }
    }
}
