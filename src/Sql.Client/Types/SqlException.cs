namespace Platform.Sql.Types;

/// <summary>A place in the text of a request. Lines and columns count from 1; the default value means that the place is unknown.</summary>
internal readonly record struct TextPosition(int Line, int Column);

/// <summary>A statement cannot run. The reason says what is wrong and what to do.</summary>
internal sealed class SqlException(string reason, TextPosition position = default, Exception? inner = null)
    : Exception(position.Line == 0 ? reason : $"line {position.Line}:{position.Column}: {reason}", inner)
{
    public string Reason => reason;

    public TextPosition Position => position;
}

/// <summary>An expression failed for one row. The query logs it, uses null, and continues.</summary>
internal sealed class EvaluationException(string message, Exception? inner = null) : Exception(message, inner);
