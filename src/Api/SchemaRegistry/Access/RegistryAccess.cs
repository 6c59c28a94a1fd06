using Platform.Api.Http;
using Platform.Api.Security;
using Platform.Serialization.Registry;

namespace Platform.Api.SchemaRegistry.Access;

/// <summary>
/// What a caller may do in the registry follows from the access rules of the cluster. The schemas of a topic are read by whoever may read or write
/// the topic, and changed by whoever may write it. For all else one needs the cluster itself: Describe to read, Alter to change.
/// </summary>
internal sealed class RegistryAccess(Caller caller, CallerRights rights)
{
    /// <summary>Ends the subject of a topic's values.</summary>
    public const string ValueEnding = "-value";

    /// <summary>False when callers do not authenticate, so that nothing is checked.</summary>
    public bool IsEnforced => caller.Login is not null;

    /// <summary>Lets somebody through who may do something with every one of these subjects.</summary>
    /// <exception cref="ProblemException">40301.</exception>
    public async ValueTask RequireAllAsync(IEnumerable<string> subjects, bool changes, CancellationToken cancellation)
    {
        if (caller.Login is null)
            return;
        var isNamed = false;
        foreach (var subject in subjects)
        {
            isNamed = true;
            if (!await MayAsync(subject, changes, cancellation))
                await RequireClusterAsync(subject, changes, cancellation);
        }
        if (!isNamed)
            await RequireClusterAsync(null, changes, cancellation);
    }

    /// <summary>Whether the caller may read a subject.</summary>
    public async ValueTask<bool> MayReadAsync(string subject, CancellationToken cancellation) =>
        !IsEnforced
        || await MayAsync(subject, changes: false, cancellation)
        || (await rights.OfClusterAsync(cancellation)).Contains(AclOperation.Describe);

    /// <summary>The topic that a subject is about, in whichever context; null for one of another kind.</summary>
    public static string? TopicOf(string subject) => SubjectContext.TopicOf(subject);

    private async ValueTask<bool> MayAsync(string subject, bool changes, CancellationToken cancellation) =>
        TopicOf(subject) is { } topic && await rights.OfTopicAsync(topic, cancellation) is var own
        && (own.Contains(AclOperation.Write) || (!changes && own.Contains(AclOperation.Read)));

    private async ValueTask RequireClusterAsync(string? subject, bool changes, CancellationToken cancellation)
    {
        var needed = changes ? AclOperation.Alter : AclOperation.Describe;
        if ((await rights.OfClusterAsync(cancellation)).Contains(needed))
            return;
        var topic = subject is null ? null : TopicOf(subject);
        if (topic is not null)
        {
            // The caller may have created the topic since the last lookup.
            rights.Forget(topic);
            if (await MayAsync(subject!, changes, cancellation))
                return;
        }
        throw new ProblemException(40301, topic is null ? $"Not authorized. This requires {needed} on the cluster."
            : "Not authorized. "
                + $"The subject '{subject}' requires {(changes ? "Write" : "Read or Write")} on the existing topic '{topic}', or {needed} on the cluster.");
    }
}
