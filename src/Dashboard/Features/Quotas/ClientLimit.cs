using Platform.Cluster.Quotas;
using Platform.Dashboard.Shared;

namespace Platform.Dashboard.Features.Quotas;

/// <summary>How much somebody may do, as Kafka's quotas say.</summary>
/// <param name="For">Whom it binds.</param>
/// <param name="Quota">Name of the quota, such as producer_byte_rate.</param>
/// <param name="Value">The limit.</param>
public sealed record ClientLimit(LimitedClients For, string Quota, double Value)
{
    /// <summary>The limit as people read it.</summary>
    public string Amount => Quota switch
    {
        ClientQuotaKeys.ProducerByteRate or ClientQuotaKeys.ConsumerByteRate => $"{Fmt.Bytes(Value)}/s",
        ClientQuotaKeys.RequestPercentage => $"{Value:0.##} %",
        _ => $"{Value:0.##}/s",
    };

    /// <summary>The limit in a sentence.</summary>
    public string InWords => $"{For.InWords}: {What}.";

    /// <summary>What is allowed, to stand behind "may".</summary>
    public string What => Quota switch
    {
        ClientQuotaKeys.ProducerByteRate => $"produce up to {Amount} per broker",
        ClientQuotaKeys.ConsumerByteRate => $"consume up to {Amount} per broker",
        ClientQuotaKeys.RequestPercentage => $"use up to {Amount} of one thread's time per broker",
        ClientQuotaKeys.ControllerMutationRate => $"create or delete up to {Value:0.##} partitions per second",
        ClientQuotaKeys.ConnectionCreationRate => $"open up to {Value:0.##} connections per second per broker",
        _ => $"{Quota}={Value:0.##}",
    };

    /// <summary>What a quota limits, in a few words.</summary>
    public static string Title(string quota) => quota switch
    {
        ClientQuotaKeys.ProducerByteRate => "Producer byte rate",
        ClientQuotaKeys.ConsumerByteRate => "Consumer byte rate",
        ClientQuotaKeys.RequestPercentage => "Request percentage",
        ClientQuotaKeys.ControllerMutationRate => "Controller mutation rate",
        ClientQuotaKeys.ConnectionCreationRate => "Connection creation rate",
        _ => quota,
    };
}

/// <summary>Whom a limit binds: a user, a client id, both together, or an address. An empty name stands for all that have no limit of their own.</summary>
/// <param name="User">The user; null when users do not matter.</param>
/// <param name="ClientId">The client's name for itself; null when it does not matter.</param>
/// <param name="Address">The address; null when it does not matter.</param>
public sealed record LimitedClients(string? User, string? ClientId, string? Address)
{
    private const string UserKind = "user";
    private const string ClientKind = "client-id";
    private const string AddressKind = "ip";

    /// <summary>It in words, to begin a sentence.</summary>
    public string InWords => this switch
    {
        { Address: "" } => "Default IP",
        { Address: { } address } => $"IP {address}",
        { User: "", ClientId: null } => "Default user",
        { User: "", ClientId: "" } => "Default user, default client ID",
        { User: "", ClientId: { } client } => $"Default user, client ID {client}",
        { User: { } user, ClientId: null } => $"User {user}",
        { User: { } user, ClientId: "" } => $"User {user}, default client ID",
        { User: { } user, ClientId: { } client } => $"User {user}, client ID {client}",
        { ClientId: "" } => "Default client ID",
        _ => $"Client ID {ClientId}",
    };

    /// <summary>Whether a client with this id can match: by its id, by a default, or by its user.</summary>
    internal bool MayInclude(string clientId) => Address is null && (ClientId is null or "" || ClientId == clientId);

    /// <summary>Reads what a broker tells.</summary>
    public static LimitedClients Of(IReadOnlyDictionary<string, string?> entity)
    {
        string? Named(string kind) => entity.TryGetValue(kind, out var name) ? name ?? "" : null;
        return new LimitedClients(Named(UserKind), Named(ClientKind), Named(AddressKind));
    }

    /// <summary>It as brokers take it.</summary>
    public Dictionary<string, string?> ToEntity()
    {
        (string Kind, string? Name)[] parts = [(UserKind, User), (ClientKind, ClientId), (AddressKind, Address)];
        return parts.Where(part => part.Name is not null).ToDictionary(part => part.Kind, part => part.Name is "" ? null : part.Name);
    }
}
