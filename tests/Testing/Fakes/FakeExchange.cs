namespace Platform.Testing.Fakes;

/// <summary>One request that reached a fake broker.</summary>
public sealed record FakeExchange(FakeBroker Broker, RequestHeader Header, IRequest Request)
{
    /// <summary>Number of its connection.</summary>
    public int Connection { get; init; }

    public ApiKey Key => (ApiKey)Header.RequestApiKey;
    public short Version => Header.RequestApiVersion;
}

/// <summary>What a fake broker does with a request.</summary>
public abstract record Reaction
{
    /// <summary>Answers.</summary>
    public sealed record Respond(IResponse Response, short? Version = null) : Reaction;

    /// <summary>Closes the connection instead of answering.</summary>
    public sealed record Disconnect : Reaction;

    /// <summary>Sends half of the answer, then closes the connection.</summary>
    public sealed record DisconnectMidFrame(IResponse Response) : Reaction;

    /// <summary>Never answers.</summary>
    public sealed record Ignore : Reaction;

    /// <summary>Handles the request as usual, but the answer is lost with the connection.</summary>
    public sealed record LoseResponse : Reaction;

    /// <summary>Answers once the task is done.</summary>
    public sealed record RespondAfter(Task Gate) : Reaction;
}
