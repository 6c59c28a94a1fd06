namespace Platform.Serialization.Registry;

/// <summary>The context prefix of a qualified subject, as in <c>:.staging:orders-value</c>.</summary>
internal static class SubjectContext
{
    /// <summary>Returns the prefix with both colons, or null for a subject without one.</summary>
    public static string? Of(string? subject)
    {
        if (subject is null || !subject.StartsWith(":.", StringComparison.Ordinal))
            return null;
        var end = subject.IndexOf(':', 1);
        return end < 0 ? $"{subject}:" : subject[..(end + 1)];
    }

    /// <summary>The topic whose keys or values a subject describes, in any context. Null for another kind of subject.</summary>
    public static string? TopicOf(string subject)
    {
        var name = subject[Math.Min(Of(subject)?.Length ?? 0, subject.Length)..];
        var dash = name.LastIndexOf('-');
        return dash > 0 && name[dash..] is "-key" or "-value" ? name[..dash] : null;
    }

    /// <summary>An unqualified reference is in the context of the schema that contains it.</summary>
    public static string Qualify(string reference, string? parent) => Of(reference) is null ? Of(parent) + reference : reference;
}
