namespace Platform.Streams;

/// <summary>An application cannot continue until its code, configuration or topics are corrected.</summary>
public sealed class StreamsException(string message, Exception? inner = null) : Exception(message, inner);
