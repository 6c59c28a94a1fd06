using Platform.Dashboard.Actions;
using Platform.Dashboard.Auditing;
using Platform.Dashboard.Records.Decoding;
using Platform.Dashboard.Shared;
using Platform.Serialization.Registry;

namespace Platform.Dashboard.Features.Schemas;

/// <summary>
/// The way to the schema registry for one person. As with the cluster's commands, what that person may not do is refused here, and a failure is
/// a sentence.
/// </summary>
internal sealed class SchemaCommands(
    DashboardOptions options, Viewer viewer, SchemaRegistryClient registry, SubjectNames names, SubjectLevels levels, AuditTrail audit)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly Attempts<RegistryException> _registry = new("the schema registry", Patience, options.TimeProvider);

    /// <summary>True when the console was told of a registry.</summary>
    public bool HasRegistry => options.SchemaRegistry is not null;

    /// <summary>The compatibility level that is set for a subject, as it was a moment ago.</summary>
    public async Task<(string? Level, string? Error)> LevelAsync(string subject)
    {
        if (levels.TryGet(subject, out var known))
            return (known, null);
        var (level, error) = await AskAsync(
            "read a compatibility level", (client, cancellation) => client.GetCompatibilityLevelAsync(subject, cancellation));
        if (error is null)
            levels.Set(subject, level);
        return (level, error);
    }

    /// <summary>Asks the registry for the latest schema of a subject, in a terminal.</summary>
    public string Curl(string subject)
    {
        var address = new UriBuilder(options.SchemaRegistry?.Invoke() ?? new Uri("http://localhost:8081")) { UserName = "", Password = "" }.Uri;
        var latest = $"{address.AbsoluteUri.TrimEnd('/')}/subjects/{Uri.EscapeDataString(subject)}/versions/latest";
        return $"curl{Terminal.Login(options)} {ShellWord.Quote(latest)}";
    }

    /// <summary>Changes a subject, or with an empty name what holds for all. Returns what went wrong, or null.</summary>
    public async Task<string?> ChangeAsync(string subject, string what, Func<SchemaRegistryClient, CancellationToken, Task> action)
    {
        var error = viewer.WhyNot(Change.Schema, subject)
            ?? await _registry.ChangeAsync(what, cancellation => action(registry, cancellation));
        audit.Add(viewer.Actor, what, subject, error);
        names.Forget();
        levels.Forget();
        return error;
    }

    /// <summary>Asks something. Returns the answer, or what went wrong.</summary>
    public Task<(T? Answer, string? Error)> AskAsync<T>(string what, Func<SchemaRegistryClient, CancellationToken, Task<T>> question) =>
        _registry.AskAsync(what, cancellation => question(registry, cancellation));
}
