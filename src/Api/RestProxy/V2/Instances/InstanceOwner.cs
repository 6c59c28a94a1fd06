namespace Platform.Api.RestProxy.V2.Instances;

/// <summary>A process that holds instances.</summary>
/// <param name="Url">Base address of its REST proxy, for other replicas.</param>
/// <param name="Incarnation">Different after each start: a process that starts again has lost what it held.</param>
/// <param name="MarksResponses">Its responses to forwarded requests carry <c>X-Forward</c>. False before 0.3.0.</param>
internal sealed record InstanceOwner(string Url, string Incarnation, bool MarksResponses = false);
