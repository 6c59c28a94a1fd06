using System.Text.Json;

namespace Platform.Api.Queues;

/// <summary>The response to messages:receive.</summary>
internal sealed record ReceivedMessages(IReadOnlyList<ReceivedMessage> Data);

/// <summary>One delivery of a message. The topic's schema determines the form of the value.</summary>
internal sealed record ReceivedMessage(string Receipt, int Attempt, JsonElement Value);
