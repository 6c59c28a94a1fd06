using Platform.Operations.Copying;

namespace Platform.Dashboard.Features.Links;

/// <summary>A mirror topic as the page of the cluster links shows it.</summary>
/// <param name="Link">The name of its link.</param>
/// <param name="Topic">Its name.</param>
/// <param name="State">Its state.</param>
/// <param name="Lag">Null if it is unknown, or if the topic has stopped or failed.</param>
/// <param name="LagMs">Also null during the first copy.</param>
/// <param name="FirstCopyPercent">100 only when the first copy has finished; null if unknown.</param>
internal sealed record MirrorRow(
    string Link, string Topic, MirrorState State, long? Lag, long? LagMs, int? FirstCopyPercent)
{
    public const int Done = 100;

    public string StateText => MirrorStatus.NameOf(State).ToLowerInvariant().Replace('_', ' ');

    public string StateKind => State switch
    {
        MirrorState.Active => "ok",
        MirrorState.Failed => "critical",
        MirrorState.SourceUnavailable or MirrorState.LinkUnavailable => "warning",
        MirrorState.PendingStopped => "notice",
        _ => "neutral",
    };

    public static MirrorRow Of(MirrorStatus mirror)
    {
        var percent = mirror.Progress is { } share ? Math.Min(Done - 1, (int)(share * Done)) : (int?)null;
        var isStopped = mirror.State is MirrorState.Stopped or MirrorState.Failed;
        return new MirrorRow(mirror.Topic.Link, mirror.Topic.Name, mirror.State, isStopped ? null : mirror.Lag,
            isStopped ? null : mirror.LagMs / 1000 * 1000, mirror.CaughtUpMs is null ? percent : Done);
    }
}
