using Platform.Client.Admin;
using Platform.Serialization.Registry;

namespace Platform.Sql.Engine;

/// <summary>
/// Applies the registry's rules to a caller: a subject needs Read or Write on its topic, or Describe on the cluster. The
/// registry cannot do that itself, because it sees the server's credentials.
/// </summary>
internal sealed class CallerSchemas(SqlCaller caller)
{
    private readonly HashSet<string> _readableSubjects = new(StringComparer.Ordinal);

    /// <summary>The registry as the caller may read it, for one request.</summary>
    public static SchemaRegistryClient? Restrict(SchemaRegistryClient? registry, SqlCaller caller) =>
        caller.Name is null ? registry : registry?.RestrictedBy(new CallerSchemas(caller).RequireAnyAsync);

    private async Task RequireAnyAsync(IReadOnlyList<string> subjects, CancellationToken cancellation)
    {
        foreach (var subject in subjects)
        {
            if (_readableSubjects.Contains(subject) || await MayUseTopicOfAsync(subject, cancellation))
            {
                _readableSubjects.Add(subject);
                return;
            }
        }
        if ((await caller.Admin.AuthorizedClusterOperationsAsync(cancellation)).Contains(AclOperation.Describe))
            return;
        // The message names no subject, because a schema id must not reveal its subject.
        throw new SqlServiceException(SqlErrorCodes.Forbidden, $"{caller.Principal} may not read a schema that the statement uses, "
            + "or one that it references. That requires READ or WRITE on a topic with this schema, or DESCRIBE on the cluster.");
    }

    private async Task<bool> MayUseTopicOfAsync(string subject, CancellationToken cancellation)
    {
        if (SubjectContext.TopicOf(subject) is not { } topic)
            return false;
        var allowed = (await caller.Admin.AuthorizedOperationsAsync([topic], cancellation)).GetValueOrDefault(topic, []);
        if (allowed.Count > 0)
            return allowed.Contains(AclOperation.Read) || allowed.Contains(AclOperation.Write);
        // Brokers report no operations for a topic that the statement has yet to create.
        var check = await caller.Admin.CreateTopicsAsync([new NewTopic(topic, 1, -1)], validateOnly: true, cancellation);
        return check[0].Error == ErrorCode.None;
    }
}
