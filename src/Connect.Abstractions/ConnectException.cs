namespace Platform.Connect;

/// <summary>A failure that stops a connector or a task. The message says what failed, why, and what to do.</summary>
public class ConnectException(string message, Exception? cause = null) : Exception(message, cause);

/// <summary>One record cannot be converted, transformed or written. The connector's <c>errors.tolerance</c> decides what follows.</summary>
public sealed class DataException(string message, Exception? cause = null) : ConnectException(message, cause)
{
    /// <summary>Whether one of the source's own configs skips the record, so that the worker only counts it.</summary>
    internal bool IsTolerated { get; init; }

    /// <summary>Source records that must not reach Kafka. There is no error if transformations drop them all.</summary>
    internal IReadOnlyList<ConnectRecord>? Withheld { get; init; }
}

/// <summary>A temporary failure, such as a target that is down. The worker repeats the call with backoff before it fails the task.</summary>
public sealed class RetriableException(string message, Exception? cause = null) : ConnectException(message, cause)
{
    /// <summary>Whether the call did part of its work before it failed. The worker then counts the retries from the start.</summary>
    public bool HasProgress { get; init; }
}

/// <summary>A config is missing or invalid.</summary>
/// <param name="key">The name of the config.</param>
/// <param name="message">A complete message that names the config.</param>
public sealed class ConfigException(string key, string message) : ConnectException(message)
{
    /// <summary>The name of the config.</summary>
    public string Key { get; } = key;
}
