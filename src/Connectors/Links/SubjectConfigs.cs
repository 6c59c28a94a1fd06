using System.Text.Json.Nodes;
using Platform.Operations.Copying;
using Platform.Operations.Services;
using Platform.Serialization.Registry;

namespace Platform.Connectors.Links;

/// <summary>
/// Follows the configs of the source's subjects and contexts. It replaces only a config that was equal in both
/// registries, so a change in the target stays, and is reported. Not thread-safe.
/// </summary>
internal sealed class SubjectConfigs(
    LinkedRegistry source, LinkedRegistry target, ConfiguredSubjects configured, CopiedItems? copied)
{
    private const string GlobalContext = ":.__GLOBAL:";

    /// <summary>No route lists the configs, so a large registry is compared in turns.</summary>
    private const int SubjectsPerRun = 50;

    /// <summary>By subject, the config that both registries last had; null if neither had one.</summary>
    private readonly Dictionary<string, JsonNode?> _common = [];

    /// <summary>The subjects that the next run compares out of turn, such as those with a difference.</summary>
    private HashSet<string> _pending = [];

    private int _next;

    /// <summary>Copies the config of one subject out of turn. The next run reports a difference.</summary>
    public async Task FollowAsync(string subject, CancellationToken cancellation)
    {
        if (await CopyAsync(subject, ownSubjects: [], isDryRun: false, cancellation) is not null)
            _pending.Add(subject);
    }

    /// <param name="wanted">The subjects that have versions in the source.</param>
    /// <param name="existing">The subjects that have versions in the target.</param>
    /// <param name="result">Receives the differences that remain.</param>
    /// <param name="comparesAll">False if this run takes only its turn of the subjects.</param>
    /// <param name="isDryRun">Whether nothing is changed.</param>
    /// <param name="cancellation">Cancels the requests.</param>
    public async Task RunAsync(ICollection<string> wanted, ICollection<string> existing, SchemaComparison result,
        bool comparesAll, bool isDryRun, CancellationToken cancellation)
    {
        var replacements = configured.Replacements;
        await configured.RefreshAsync(skipsBackoff: comparesAll, cancellation);
        // A source that was lost and installed again must not take the target's configs with it.
        if (configured.Replacements != replacements)
            _common.Clear();
        if (configured.Problem is { } problem)
            result.Differences.Add(problem);
        var ownSubjects = existing.Except(wanted).Where(subject => !ServiceCatalog.IsReserved(subject)).ToHashSet();
        var withoutVersions = await FindWithoutVersionsAsync(wanted, existing, cancellation);
        // A subject with other versions in the target is the target's own.
        var diverged = result.Differences.Select(one => one.Resource).OfType<string>();
        var subjects = wanted.Intersect(existing).Concat(withoutVersions).Except(diverged)
            .Where(subject => !ServiceCatalog.IsReserved(subject)).Order(StringComparer.Ordinal).ToList();
        var reported = new HashSet<string>();
        foreach (var subject in comparesAll ? subjects : TakeTurn(subjects))
        {
            var config = await CopyAsync(subject, ownSubjects, isDryRun, cancellation);
            var mode = await FindMissingModeAsync(subject, cancellation);
            foreach (var description in new[] { config, mode }.OfType<string>())
            {
                result.AddDivergence(DifferenceKind.Schema, subject, description);
                reported.Add(subject);
            }
        }
        _pending = reported;
    }

    /// <summary>Whether the config of a subject or of a context would affect one of the subjects.</summary>
    private static bool AppliesToAny(string name, HashSet<string> subjects)
    {
        if (name == GlobalContext)
            return subjects.Count > 0;
        var isContext = name.StartsWith(":.", StringComparison.Ordinal) && name.IndexOf(':', 1) == name.Length - 1;
        return isContext
            ? subjects.Any(subject => subject.StartsWith(name, StringComparison.Ordinal))
            : subjects.Contains(name);
    }

    // After compaction has removed the tombstone of a config, only the link's own list still has its subject.
    private async Task<List<string>> FindWithoutVersionsAsync(
        ICollection<string> wanted, ICollection<string> existing, CancellationToken cancellation)
    {
        bool HasNoConfigAnywhere(string subject) => _common.TryGetValue(subject, out var config) && config is null;

        // The link does not copy the deletion of a subject, which also deletes its config.
        var earlier = configured.Deleted.Union(copied?.Current.AsEnumerable() ?? []).Except(existing);
        var subjects = configured.Names.Union(earlier).Except(wanted).ToList();
        if (copied is not null)
        {
            var settled = subjects.Where(HasNoConfigAnywhere).Except(configured.Names);
            await copied.ReplaceAsync(subjects.Except(settled), cancellation);
        }
        return subjects;
    }

    private List<string> TakeTurn(List<string> subjects)
    {
        var first = _next < subjects.Count ? _next : 0;
        _next = first + SubjectsPerRun;
        return [.. subjects.Skip(first).Take(SubjectsPerRun).Union(subjects.Where(_pending.Contains))];
    }

    /// <summary>Returns the difference that remains, or null.</summary>
    private async Task<string?> CopyAsync(
        string subject, HashSet<string> ownSubjects, bool isDryRun, CancellationToken cancellation)
    {
        var path = RegistryConfigs.PathOf(subject);
        try
        {
            var wanted = await source.SendAsync(HttpMethod.Get, path, null, cancellation);
            var current = await target.SendAsync(HttpMethod.Get, path, null, cancellation);
            if (RegistryConfigs.AreEqual(wanted, current))
            {
                _common[subject] = wanted;
                return null;
            }
            if (AppliesToAny(subject, ownSubjects))
            {
                return $"The config of {subject} is not copied, because it would affect a subject that has versions "
                    + "only in the target. Change it in one of the registries.";
            }
            if (!RegistryConfigs.AreEqual(_common.GetValueOrDefault(subject), current))
            {
                return $"The subject {subject} keeps another config in the target"
                    + $"{(wanted is null ? ", and has none in the source" : "")}. Change it in one of the registries.";
            }
            if (isDryRun)
                return null;
            // With one request, a rejected config leaves the earlier one in effect.
            if (wanted is JsonObject { Count: > 0 } fields)
                await target.SendAsync(HttpMethod.Put, path, RegistryConfigs.RequestOf(fields, current), cancellation);
            else
                await target.SendAsync(HttpMethod.Delete, path, null, cancellation);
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
            // Every subject shows this global mode, with which an operator freezes the source for a move.
            var global = (string?)(await source.SendAsync(HttpMethod.Get, "mode", null, cancellation))?["mode"];
            if (global == "READONLY_OVERRIDE")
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
