using System.IO.Enumeration;
using Platform.Dashboard.Actions;
using Platform.Dashboard.Shared;
using Platform.Operations.Admin;
using Platform.Operations.Copying;

namespace Platform.Dashboard.Features.Links;

/// <summary>Pauses, resumes, promotes and fails over the mirror topics of a link.</summary>
internal static class MirrorForms
{
    private const string Topics = "topics";
    private const string Inexact = "allow_inexact_offsets";

    private static readonly FormField TopicsField =
        new(Topics, "Topics", "Separate them with commas. * and ? are wildcards. Empty means all mirror topics.");

    private static readonly FormField InexactField =
        new(Inexact, "Promote even if a group would repeat or skip records") { Kind = FieldKind.Check };

    public static string TitleOf(MirrorVerb verb) => verb == MirrorVerb.Failover ? "Fail over" : $"{verb}";

    public static ChangeForm Of(MirrorVerb verb, string link) =>
        new(TitleOf(verb), Change.Cluster, (input, admin, token) => PlanAsync(verb, link, input, admin, token))
        {
            Fields = verb == MirrorVerb.Promote ? [TopicsField, InexactField] : [TopicsField],
        };

    public static async Task<LinkStatus> FindAsync(AdminClient admin, string name, CancellationToken cancellation) =>
        (await new LinkAdmin(admin).ListAsync(cancellation)).Find(link => link.Name == name)
        ?? throw new OperationException(Rejection.NotFound, $"the link {name} does not exist");

    private static async Task<ChangePlan> PlanAsync(
        MirrorVerb verb, string name, FormInput input, AdminClient admin, CancellationToken cancellation)
    {
        var action = new MirrorAction(verb, verb == MirrorVerb.Promote && input.IsChecked(Inexact));
        var link = await FindAsync(admin, name, cancellation);
        var patterns = input.List(Topics);
        var mirrors = SelectAndCheck(action, link, patterns);
        var names = mirrors.Select(mirror => mirror.Topic.Name).ToHashSet();
        var count = Words.Count(names.Count, "mirror topic");
        string[] steps = [$"Applies to {count}: {Words.Names(names)}.", EffectOf(verb)];
        return new ChangePlan($"{TitleOf(verb).ToLowerInvariant()} {count}", name, steps, async token =>
        {
            // A failover stores the end offsets, which have advanced while the user read the plan.
            var current = SelectAndCheck(action, await FindAsync(admin, name, token), patterns);
            StalePlan.Check(names.SetEquals(current.Select(mirror => mirror.Topic.Name)), "the list of mirror topics");
            await action.ApplyAsync(new LinkAdmin(admin), current, token);
            return new ChangeResult($"{OutcomeOf(verb)} {Words.Count(current.Count, "mirror topic")}.");
        })
        {
            IsIrreversible = verb is MirrorVerb.Promote or MirrorVerb.Failover,
            Warnings = WarningsOf(verb, link with { Mirrors = mirrors }),
        };
    }

    private static List<MirrorStatus> Select(LinkStatus link, string[] patterns)
    {
        static bool Matches(string pattern, MirrorStatus mirror) =>
            FileSystemName.MatchesSimpleExpression(pattern, mirror.Topic.Name, ignoreCase: false);

        var mirrors = link.ReadOnlyMirrors();
        if (mirrors.Count == 0)
            throw new OperationException(Rejection.Conflict, $"the link {link.Name} has no mirror topics");
        if (Array.Find(patterns, pattern => !mirrors.Exists(mirror => Matches(pattern, mirror))) is { } unused)
            throw OperationException.Invalid($"The link {link.Name} has no mirror topic {unused}.", Topics);
        return mirrors.FindAll(mirror => patterns.Length == 0 || patterns.Any(pattern => Matches(pattern, mirror)));
    }

    private static List<MirrorStatus> SelectAndCheck(MirrorAction action, LinkStatus link, string[] patterns)
    {
        if (patterns.Length == 0 || patterns.Contains("*"))
            action.CheckAllTopics(link);
        var mirrors = Select(link, patterns);
        foreach (var mirror in mirrors)
        {
            if (action.ObstacleOf(mirror) is { } obstacle)
                throw new OperationException(Rejection.Conflict, $"{mirror.Topic.Name}: {obstacle}");
        }
        return mirrors;
    }

    private static List<string> WarningsOf(MirrorVerb verb, LinkStatus link) => verb switch
    {
        MirrorVerb.Promote => [.. Difference.Summarize(link.Differences)],
        MirrorVerb.Failover => [.. Difference.Summarize(link.FailoverDifferences()), .. link.ServiceNotes],
        _ => [],
    };

    private static string EffectOf(MirrorVerb verb) => verb switch
    {
        MirrorVerb.Pause => "The link stops copying them. They stay read-only.",
        MirrorVerb.Resume => "The link continues paused topics, retries failed ones, and cancels a pending promotion.",
        MirrorVerb.Promote => "The link makes them writable once the source is copied and idle. Stop the source's "
            + "producers and consumers. The request stays until then, unless you cancel it with Resume.",
        _ => "They become writable at once, and the link never copies to them again.",
    };

    private static string OutcomeOf(MirrorVerb verb) => verb switch
    {
        MirrorVerb.Pause => "Paused",
        MirrorVerb.Resume => "Resumed",
        MirrorVerb.Promote => "Requested the promotion of",
        _ => "Failed over",
    };
}
