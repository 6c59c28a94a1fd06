using System.Text;
using System.Text.RegularExpressions;
using Platform.Protocol.JavaRegex;
using Platform.Sql.Catalog;
using Platform.Sql.Types;

namespace Platform.Sql.Engine;

/// <summary>Empties a service with ordinary statements, so the caller needs the same permissions as for running them.</summary>
internal static class ServiceTermination
{
    private const int MaxPatterns = 100;
    private const int MaxPatternLength = 1_000;

    /// <summary>Returns the script that terminates all queries, and drops all streams, tables and types.</summary>
    /// <param name="catalog">The definitions.</param>
    /// <param name="topicPatterns">Regular expressions for the topics to delete. Only the sinks of CREATE with AS SELECT are deleted.</param>
    public static string ScriptFor(SqlCatalog catalog, IReadOnlyList<string?> topicPatterns)
    {
        var deleted = Matching(catalog.Sources.Values.Where(static source => source.IsDerived).Select(static source => source.Topic), topicPatterns);
        var script = new StringBuilder("TERMINATE ALL;\n");
        foreach (var sharing in catalog.Sources.Values.GroupBy(static source => source.Topic))
        {
            // A topic can be deleted only with the last source that uses it.
            var sources = sharing.OrderBy(static source => source.IsDerived).ToList();
            foreach (var source in sources)
            {
                var deletesTopic = ReferenceEquals(source, sources[^1]) && deleted.Contains(source.Topic);
                script.Append("DROP ").Append(source.Kind).Append(' ').Append(Identifiers.Quote(source.Name)).Append(deletesTopic ? " DELETE TOPIC;\n" : ";\n");
            }
        }
        foreach (var type in catalog.Types.Keys)
            script.Append("DROP TYPE ").Append(Identifiers.Quote(type)).Append(";\n");
        return script.ToString();
    }

    private static HashSet<string> Matching(IEnumerable<string> topics, IReadOnlyList<string?> patterns)
    {
        if (patterns.Count > MaxPatterns || patterns.Any(static pattern => pattern is null or { Length: > MaxPatternLength }))
            throw new SqlServiceException(SqlErrorCodes.BadRequest, $"deleteTopicList takes up to {MaxPatterns} strings of {MaxPatternLength} characters.");
        try
        {
            var expressions = patterns.Select(static pattern => JavaPattern.Whole(pattern!)).ToList();
            return [.. topics.Where(topic => expressions.Exists(expression => expression.IsMatch(topic)))];
        }
        catch (Exception error) when (error is ArgumentException or RegexMatchTimeoutException)
        {
            throw new SqlServiceException(SqlErrorCodes.BadRequest, $"A regular expression of deleteTopicList cannot be used: {error.Message}");
        }
    }
}
