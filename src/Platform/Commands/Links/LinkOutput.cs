using Platform.Operations.Copying;

namespace Platform.Commands.Links;

/// <summary>Prints the state of a link.</summary>
internal static class LinkOutput
{
    public static void Print(LinkStatus link, Output output)
    {
        var rows = link.Mirrors.Select(mirror => new
        {
            Topic = mirror.Topic.Name,
            State = MirrorStatus.NameOf(mirror.State),
            Partitions = mirror.EndOffsets.Count,
            mirror.Lag,
            LagSeconds = mirror.Topic.IsStopped ? null : mirror.LagMs / 1000,
            mirror.Problem,
            Warnings = mirror.Warnings.Select(warning => warning.Description),
        }).ToList();
        if (output.IsJson)
        {
            var services = link.ServiceNotes;
            Output.Json(new { Link = link.Name, Mirrors = rows, link.Problems, link.Differences, services });
            return;
        }
        output.Rows(
            rows, ("TOPIC", row => row.Topic), ("STATE", row => row.State), ("PARTITIONS", row => row.Partitions),
            ("LAG", row => row.Lag), ("LAG SECONDS", row => row.LagSeconds));
        foreach (var line in link.Differences.Select(difference => difference.ToString()).Concat(link.ServiceNotes))
            Output.Line(line);
    }

    public static void Done(Output output, string action, IReadOnlyCollection<MirrorStatus> mirrors) => output.Done(
        $"{action} {Output.Count(mirrors.Count, "mirror topic")}",
        new { Action = action, Topics = mirrors.Select(mirror => mirror.Topic.Name) });
}
