using Platform.Client;
using Platform.Operations;
using Command = System.CommandLine.Command;

namespace Platform.Commands;

/// <summary>`platform topics clients`, and the check for clients before a deletion.</summary>
internal static class TopicClientsCommand
{
    public static readonly Option<bool> IfUnused = new("--if-unused")
    {
        Description = "Fail if the topic has recent clients, or if the brokers cannot list all of them.",
    };

    private static readonly Argument<string?> Topic = new("topic")
    {
        Description = "Name of the topic. Default: all topics.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public static Command Create() =>
        ClientCommand.ForAdmin("clients", "List the recent producers and consumers of a topic.", ListAsync, Topic);

    /// <summary>Warns about the topic's recent clients. With --if-unused, it fails instead.</summary>
    public static async Task CheckBeforeDeletionAsync(
        AdminClient admin, ParseResult parsed, string topic, CancellationToken cancellation)
    {
        var mustBeUnused = parsed.GetValue(IfUnused);
        TopicClientList list;
        try
        {
            list = await admin.DescribeTopicClientsAsync([topic], cancellation);
        }
        catch (KafkaException error) when (!mustBeUnused && error.Code == ErrorCode.ClusterAuthorizationFailed)
        {
            // A deletion needs no ACL on the cluster.
            return;
        }
        List<string> warnings = [.. TopicClientText.Summary(list.Clients), .. TopicClientText.Gaps(list)];
        if (mustBeUnused && !list.IsSupported)
            warnings.Add(TopicClientText.Unsupported);
        foreach (var warning in warnings)
            Output.Warning(warning);
        if (mustBeUnused && warnings.Count > 0)
            throw new UnfinishedException($"topic {topic} may be in use; to delete it anyway, omit {IfUnused.Name}");
        if (mustBeUnused)
            await Console.Error.WriteLineAsync(TopicClientText.NoClients(list));
    }

    private static async Task ListAsync(
        AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var list = await TopicClientText.ListAsync(admin, parsed.GetValue(Topic), cancellation);
        if (output.IsJson)
            Output.Json(list.Clients.Select(ToJson));
        else
            PrintTable(list, output);
        foreach (var gap in TopicClientText.Gaps(list))
            Output.Warning(gap);
    }

    private static void PrintTable(TopicClientList list, Output output)
    {
        Output.Line($"clients of the last {Words.Time(list.Period)}");
        output.Rows(list.Clients,
            ("TOPIC", c => c.Topic), ("ROLE", c => c.Role.Word()), ("CLIENT ID", c => c.Name()),
            ("PRINCIPAL", c => c.Principal), ("SOFTWARE", c => c.Software()),
            ("RECORDS/S", c => c.RecordsPerSecond is { } rate ? Math.Round(rate, 1) : null),
            ("BYTES/S", c => Words.Bytes(c.BytesPerSecond)),
            ("ERRORS", c => c.Errors == 0 ? "0" : $"{c.Errors} ({c.LastError})"),
            ("LAST SEEN", c => TopicClientText.Ago(c.Idle)));
    }

    private static object ToJson(TopicClient client) => new
    {
        client.Topic,
        client.Role,
        client.ClientId,
        client.Principal,
        client.SoftwareName,
        client.SoftwareVersion,
        client.RecordsPerSecond,
        client.BytesPerSecond,
        client.Errors,
        client.LastError,
        LastErrorAgeMs = (long?)client.LastErrorAge?.TotalMilliseconds,
        IdleMs = (long)client.Idle.TotalMilliseconds,
    };
}
