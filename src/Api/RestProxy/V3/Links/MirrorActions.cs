using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Mvc;
using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Operations.Admin;
using Platform.Operations.Copying;
using Platform.Protocol.JavaRegex;

namespace Platform.Api.RestProxy.V3.Links;

/// <summary>Pauses, resumes, promotes and fails over mirror topics. These actions need no worker.</summary>
internal static class MirrorActions
{
    private const string Reversal = "a link only reads from its source, and cannot make a topic there read-only. "
        + "Stop the source's producers, and send :promote. Once the topics are STOPPED, create a link in the former "
        + "source, with this cluster's bootstrap.servers, the names in topics, and reverse=true.";

    private const string Restoration = "a link never removes records from a topic. Create a link in this cluster, with "
        + "the other cluster's bootstrap.servers, the names in topics, and reverse=true. It reports each topic that "
        + "has records which the other cluster lacks. Save those records and delete that topic, and the link copies it "
        + "from the start.";

    public static void MapMirrorActions(this RouteGroupBuilder links)
    {
        Map(links, MirrorVerb.Pause, "Pause mirror topics");
        Map(links, MirrorVerb.Resume, "Resume paused mirror topics, retry failed ones, and cancel a pending promotion");
        Map(links, MirrorVerb.Promote, "Make mirror topics writable once their source is copied and idle");
        Map(links, MirrorVerb.Failover, "Make mirror topics writable at once, without the source");
        MapUnsupported(links, "reverse-and-start-mirror", Reversal);
        MapUnsupported(links, "reverse-and-pause-mirror", $"{Reversal} Then send :pause to that link.");
        MapUnsupported(links, "truncate-and-restore", Restoration);
    }

    // The OpenAPI document lists only the actions that work.
    private static void MapUnsupported(RouteGroupBuilder group, string action, string explanation) => group
        .MapPost($"/{{linkName}}/mirrors:{action}",
            void () => throw ProblemException.Invalid($":{action} is not supported, because {explanation}"))
        .ExcludeFromDescription();

    private static void Map(RouteGroupBuilder group, MirrorVerb verb, string summary) => group
        .MapPost($"/{{linkName}}/mirrors:{verb.ToString().ToLowerInvariant()}", async (
            HttpContext context, ClusterGateway gateway, CallerLinks links, string clusterId, string linkName,
            [FromQuery(Name = "validate_only")] bool? validateOnly) =>
        {
            var urls = await ResourceLinks.ForAsync(context, gateway, clusterId);
            return await RunAsync(context, urls, links, linkName, verb, validateOnly == true);
        })
        .WithName($"updateKafkaMirrorTopics{verb}").Takes<AlterMirrorsRequest>().WithSummary(summary);

    private static async Task<V3Answer<ResourceList<MirrorActionResult>>> RunAsync(
        HttpContext context, ResourceLinks urls, CallerLinks links, string linkName, MirrorVerb verb, bool validateOnly)
    {
        var cancellation = context.RequestAborted;
        var request = await JsonBody.ReadAsync<AlterMirrorsRequest>(context);
        var link = await links.RequireMirrorsAsync(linkName, cancellation);
        var mirrors = link.Mirrors.ToDictionary(mirror => mirror.Topic.Name);
        var accepted = new List<MirrorStatus>();
        var results = new List<MirrorActionResult>();
        var selected = Select(request, link);
        var selectsAll = request.MirrorTopicNames is not [_, ..] && selected.Count == link.ReadOnlyMirrors().Count;
        var action = new MirrorAction(verb, request.AllowInexactOffsets == true);
        if (selectsAll)
            action.CheckAllTopics(link);
        var blocked = action.FirstBlocked(selected.Select(mirrors.GetValueOrDefault).OfType<MirrorStatus>());
        foreach (var name in selected)
        {
            var mirror = mirrors.GetValueOrDefault(name);
            var problem = mirror is null
                ? LinkProblems.MirrorNotFound(linkName, name)
                : ProblemOf(mirror, action, blocked);
            if (problem is null)
                accepted.Add(mirror!);
            results.Add(new MirrorActionResult(
                "AlterMirrorsData", MirrorEndpoints.MetadataOf(urls, linkName, name), name, problem?.ErrorCode,
                problem?.Message, mirror is null ? [] : MirrorEndpoints.LagsOf(mirror),
                problem is null && verb == MirrorVerb.Failover ? FailoverWarningOf(link, mirror!) : null));
        }
        if (!validateOnly)
            await action.ApplyAsync(links.Admin, accepted, cancellation);
        var metadata = new ListMetadata(urls.Url("links", linkName, "mirrors"), null);
        return new(new("AlterMirrorsDataList", metadata, results));
    }

    // The result already names its topic.
    private static string FailoverWarningOf(LinkStatus link, MirrorStatus mirror) => string.Join(
        ' ', (link with { Mirrors = [mirror] }).FailoverDifferences().Select(difference => difference.Description));

    private static ProblemException? ProblemOf(MirrorStatus mirror, MirrorAction action, MirrorStatus? blocked)
    {
        var obstacle = action.ObstacleOf(mirror);
        if (blocked is not null)
            obstacle ??= $"A promotion takes all selected topics or none, and {blocked.Topic.Name} cannot be promoted.";
        return obstacle is null ? null : new(StatusCodes.Status409Conflict, obstacle);
    }

    private static List<string> Select(AlterMirrorsRequest request, LinkStatus link)
    {
        var hasNames = request.MirrorTopicNames is { Count: > 0 };
        if (hasNames != string.IsNullOrEmpty(request.MirrorTopicNamePattern))
            throw ProblemException.Invalid("Set either mirror_topic_names or mirror_topic_name_pattern.");
        if (hasNames)
            return [.. request.MirrorTopicNames!.Distinct()];
        try
        {
            var pattern = JavaPattern.Whole(request.MirrorTopicNamePattern!);
            return [.. link.ReadOnlyMirrors().Select(mirror => mirror.Topic.Name).Where(name => pattern.IsMatch(name))];
        }
        catch (Exception error) when (error is ArgumentException or RegexMatchTimeoutException)
        {
            throw ProblemException.Invalid(
                $"mirror_topic_name_pattern must be a regular expression, such as orders.*: {error.Message}");
        }
    }
}
