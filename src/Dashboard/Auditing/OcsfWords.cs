using Platform.Dashboard.Accounts;
using Platform.Dashboard.Live;

namespace Platform.Dashboard.Auditing;

/// <summary>Between the words of the console and the numbers of OCSF.</summary>
internal static class OcsfWords
{
    public const int Logon = 1;
    public const int Logoff = 2;
    public const int Other = 99;

    private const int Create = 1;
    private const int Update = 3;
    private const int Delete = 4;
    private const int Success = 1;
    private const int Failure = 2;

    public static int ActivityOf(string action) => action.Split(' ')[0] switch
    {
        "create" or "add" or "write" or "save" or "register" or "undelete" => Create,
        "delete" or "remove" or "purge" => Delete,
        _ => Update,
    };

    public static int StatusOf(string? failure) => failure is null ? Success : Failure;

    public static OcsfEndpoint EndpointOf(Actor who) => who.Address is { } address
        ? new() { Ip = $"{(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address)}" }
        : new() { Name = "unknown" };

    /// <summary>The entry as the page shows it. Whatever others have written, it gets no further than that.</summary>
    public static AuditEntry Read(OcsfEvent entry) => new(entry.Time, entry.User?.Name ?? entry.Actor?.User?.Name ?? "",
        entry.Api?.Operation ?? SignInOf(entry), entry.Resources is [{ Name: { } name }, ..] ? name : "", entry.StatusDetail)
    {
        Details = entry.Unmapped?.Details ?? "",
        Client = ClientOf(entry),
        ClientId = entry.Unmapped?.ClientId,
        IsOwnRequest = entry.Unmapped?.IsDashboard ?? false,
        IsChange = entry.Api is not null,
    };

    private static string ClientOf(OcsfEvent entry)
    {
        var client = entry.Unmapped is { } node ? node.ClientId ?? "" : "dashboard";
        return entry.Source?.Ip is { } address ? $"{client} from {address}".TrimStart() : client;
    }

    private static string SignInOf(OcsfEvent entry) => entry switch
    {
        { ActivityId: Logoff } => "sign out",
        { Count: > 1 } => $"sign in, {entry.Count} times",
        _ => "sign in",
    };
}
