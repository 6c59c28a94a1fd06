using System.Net;

namespace Platform.Connect.Workers;

/// <summary>The worker rejects a request of the REST API. Clients match some of the messages, so they are those of Apache Kafka.</summary>
internal sealed class RequestException(HttpStatusCode status, string message) : ConnectException(message)
{
    public HttpStatusCode Status => status;

    public static RequestException BadRequest(string message) => new(HttpStatusCode.BadRequest, message);

    public static RequestException NotFound(string message) => new(HttpStatusCode.NotFound, message);

    public static RequestException ConnectorNotFound(string name) => NotFound($"Connector {name} not found");
}
