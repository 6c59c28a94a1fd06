namespace Platform.Serialization.Schemas;

/// <summary>The text is not a schema of its type; the message says where and why.</summary>
/// <param name="message">The cause and the location.</param>
public class SchemaParseException(string message) : Exception(message);
