using System.Globalization;
using System.Text.Json;
using Platform.Client.Copying;

namespace Platform.Commands.Links;

/// <summary>Prints the state of a link.</summary>
internal static class LinkOutput
{
    public static void Print(LinkStatus link, Output output)
    {
        var rows = link.Mirrors.Select(mirror => new
        {
            Topic = mirror.Topic.Name,
            State = JsonNamingPolicy.SnakeCaseUpper.ConvertName(mirror.State.ToString()),
            Partitions = mirror.EndOffsets.Count,
            mirror.Lag,
            LagSeconds = mirror.Topic.IsStopped ? null : mirror.LagMs / 1000,
            mirror.Problem,
            Warnings = WarningsOf(mirror),
        }).ToList();
        if (output.IsJson)
        {
            Output.Json(new { Link = link.Name, Mirrors = rows, link.Problems });
            return;
        }
        output.Rows(
            rows, ("TOPIC", row => row.Topic), ("STATE", row => row.State), ("PARTITIONS", row => row.Partitions),
            ("LAG", row => row.Lag), ("LAG SECONDS", row => row.LagSeconds));
        foreach (var row in rows)
        {
            foreach (var text in row.Warnings.Prepend(row.Problem).OfType<string>())
                Output.Line($"{row.Topic}: {text}");
        }
        foreach (var problem in link.Problems)
            Output.Line(problem);
    }

    public static void Done(Output output, string action, IReadOnlyCollection<MirrorStatus> mirrors) => output.Done(
        $"{action} {Output.Count(mirrors.Count, "mirror topic")}",
        new { Action = action, Topics = mirrors.Select(mirror => mirror.Topic.Name) });

    /// <summary>Describes the records that a failover leaves in the source.</summary>
    public static string LossOf(MirrorStatus mirror)
    {
        if (mirror.CaughtUpMs is not { } caughtUpMs)
            return "The first copy is not known to have finished, so any record may be missing.";
        var time = DateTimeOffset.FromUnixTimeMilliseconds(caughtUpMs).ToString("u", CultureInfo.InvariantCulture);
        var known = mirror.Lag > 0
            ? $" At least {Output.Count(mirror.Lag.Value, "offset")} of the source were not copied."
            : "";
        return $"Records that the source received after {time} may be missing.{known}";
    }

    private static List<string> WarningsOf(MirrorStatus mirror)
    {
        List<string> warnings = [.. mirror.Report?.Warnings ?? []];
        if (mirror.Topic.IsStopped && mirror.Lag > 0)
            warnings.Add($"The source has {Output.Count(mirror.Lag.Value, "offset")} beyond those that were copied.");
        return warnings;
    }
}
