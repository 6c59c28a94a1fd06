using System.Text;
using Platform.Connect.Java;

namespace Platform.Connectors.Http;

/// <summary>A URL whose path and query may contain <c>${topic}</c> and <c>${key}</c>.</summary>
internal sealed class UrlTemplate
{
    private const string TopicVariable = "${topic}";
    private const string KeyVariable = "${key}";

    private readonly string _text;

    /// <exception cref="FormatException">The text is not such a URL.</exception>
    public UrlTemplate(string text)
    {
        _text = text;
        HasKey = text.Contains(KeyVariable, StringComparison.Ordinal);
        Server = HttpTarget.ParseUrl(Fill("1", "1"));
        // Otherwise a producer could direct the requests and their credentials to any server.
        if (Server.Authority != HttpTarget.ParseUrl(Fill("2", "2")).Authority)
            throw new FormatException("Use variables only in the path and the query");
    }

    /// <summary>A URL with the server and the credentials.</summary>
    public Uri Server { get; }

    public bool HasKey { get; }

    /// <exception cref="DataException">The record's key cannot be part of a URL.</exception>
    public string For(SinkRecord record) => Fill(Escape(record.Topic), HasKey ? Escape(TextOf(record.Key.Value)) : "");

    private static string TextOf(Value key) => key.Kind switch
    {
        ValueKind.String or ValueKind.Integer or ValueKind.Boolean => JavaText.Of(key),
        ValueKind.Bytes when System.Text.Unicode.Utf8.IsValid(key.AsBytes().Span) => Encoding.UTF8.GetString(key.AsBytes().Span),
        _ => throw new DataException($"The URL contains {KeyVariable}, but the record's key is {(key.IsNull ? "null" : "not text or a number")}."),
    };

    // Servers resolve these segments even if they are escaped, so a DELETE would reach the whole collection.
    private static string Escape(string text) => text is "" or "." or ".."
        ? throw new DataException($"The key or topic '{text}' cannot be part of a URL.")
        : Uri.EscapeDataString(text);

    private string Fill(string topic, string key) =>
        _text.Replace(TopicVariable, topic, StringComparison.Ordinal).Replace(KeyVariable, key, StringComparison.Ordinal);
}
