using Platform.Sql.Syntax;
using Platform.Sql.Types;
using Platform.Streams.Records;

namespace Platform.Sql.Planning.Queries;

/// <summary>Checks a WINDOW clause and fills in ksqlDB's defaults.</summary>
internal static class WindowPlanner
{
    /// <summary>Without GRACE PERIOD, a window is kept for a day in all.</summary>
    public static long DefaultGrace(long size) => Math.Max(TimeSpan.MillisecondsPerDay - size, 0);

    public static void CheckDurations(TextPosition position, params long?[] durations)
    {
        if (durations.Any(duration => duration is < 0 or > WindowDefinition.MaxDuration))
            throw new SqlException("A duration must be between 0 and 1,000 years.", position);
    }

    public static WindowDefinition Plan(WindowClause window, EmitMode emit)
    {
        CheckDurations(window.Position, window.Size, window.Advance, window.Grace, window.Retention);
        if (window.Size == 0 || window.Advance == 0 || window.Advance > window.Size)
            throw new SqlException("The size of a window must be positive, and ADVANCE BY must be positive and at most the size.", window.Position);
        if (window.Size / window.Advance > WindowDefinition.MaxWindowsPerRecord)
            throw new SqlException($"Each record would be in more than {WindowDefinition.MaxWindowsPerRecord} windows. Increase ADVANCE BY.", window.Position);
        if (window.Retention < window.Size + (window.Grace ?? 0))
            throw new SqlException("RETENTION must be at least the size of the window plus its grace period. Increase it.", window.Position);

        var defaultGrace = emit == EmitMode.Final ? 0 : Math.Min(DefaultGrace(window.Size), window.Retention - window.Size ?? long.MaxValue);
        return new(window.Type == WindowType.Session ? WindowKind.Session : WindowKind.Hopping, window.Size, window.Grace ?? defaultGrace)
        {
            Advance = window.Advance,
            Retention = window.Retention ?? DefaultRetention(window, emit),
            EmitsFinal = emit == EmitMode.Final,
        };
    }

    /// <summary>
    /// A final result exists only after its window has closed, so pull queries need it kept beyond that. A session is not kept, because a late record
    /// would merge with it and send it again.
    /// </summary>
    private static long DefaultRetention(WindowClause window, EmitMode emit) =>
        emit == EmitMode.Final && window.Type != WindowType.Session ? window.Size + (window.Grace ?? 0) + TimeSpan.MillisecondsPerDay : 0;
}
