using Platform.Cluster.Metadata;

namespace Platform.Cluster.Controller;

/// <summary>Rules for names of topics.</summary>
public static class TopicNames
{
    /// <summary>Null when the name is allowed, otherwise what is wrong with it, in Kafka's words.</summary>
    public static string? Problem(string name)
    {
        var problem = name.Length == 0 ? "the empty string is not allowed"
            : name is "." or ".." ? $"'{name}' is not allowed"
            : name.Length > ControllerLimits.MaxTopicNameLength
                ? $"the length of '{name}' is longer than the max allowed length {ControllerLimits.MaxTopicNameLength}"
            : name.All(character => char.IsAsciiLetterOrDigit(character) || character is '.' or '_' or '-') ? null
            : $"'{name}' contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'";
        return problem is null ? null : $"Topic name is invalid: {problem}";
    }

    /// <summary>Names of metrics have '_' for '.', where two such topics would be one.</summary>
    /// <returns>A topic whose name differs only in these, or null.</returns>
    internal static string? Collision(string name, TopicsImage topics) => name.AsSpan().IndexOfAny('.', '_') < 0 ? null
        : topics.ByName.Keys.FirstOrDefault(other => other != name && Collide(name, other));

    internal static ApiError CollisionError(string name, string other) =>
        new(ErrorCode.InvalidTopicException, $"Topic '{name}' collides with existing topic: {other}; metric names do not distinguish '.' from '_'");

    // Called for every topic there is, hence without new strings.
    private static bool Collide(string one, string other)
    {
        if (one.Length != other.Length)
            return false;
        for (var i = 0; i < one.Length; i++)
        {
            if (one[i] != other[i] && !(one[i] is '.' or '_' && other[i] is '.' or '_'))
                return false;
        }
        return true;
    }

    internal static string Plain(string name) => name.Replace('.', '_');
}
