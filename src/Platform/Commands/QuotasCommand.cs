using System.Globalization;

namespace Platform.Commands;

/// <summary>`platform quotas`: how much users and clients may produce and fetch (KIP-546).</summary>
internal static class QuotasCommand
{
    private const string DefaultName = QuotaAlteration.DefaultName;

    private static readonly Option<string?> User = new("--user")
    {
        Description = $"User name, or {DefaultName} for the default user quota.",
    };

    private static readonly Option<string?> ClientId = new("--client-id")
    {
        Description = $"Client id, or {DefaultName} for the default client quota.",
    };

    private static readonly Option<string?> Ip = new("--ip")
    {
        Description = $"IP address, or {DefaultName} for the default IP quota.",
    };

    private static readonly Option<bool> DryRun = new("--dry-run") { Description = "Only validate the change." };

    private static readonly Option<string[]> Add = new("--add")
    {
        Description = "Quota to set, such as producer_byte_rate=1048576; may be repeated.",
    };

    private static readonly Option<string[]> Remove = new("--remove") { Description = "Quota to remove; may be repeated." };

    /// <summary>The noun with its verbs.</summary>
    public static Command Create() => new("quotas", "List and alter client quotas.")
    {
        ClientCommand.ForAdmin("list", "List all quotas.", ListAsync),
        ClientCommand.ForAdmin("alter", "Set and remove quotas of a user, a client id, both, or an IP.", AlterAsync,
            User, ClientId, Ip, Add, Remove, DryRun),
    };

    private static async Task ListAsync(
        AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var quotas = await admin.DescribeClientQuotasAsync(cancellation: cancellation);
        var rows = quotas.SelectMany(entry => entry.Values.Select(value => new
        {
            Entity = string.Join(", ", entry.Entity.Select(part => $"{part.Key} {part.Value ?? DefaultName}")),
            Quota = value.Key,
            value.Value,
        })).ToList();
        output.Rows(rows, ("ENTITY", r => r.Entity), ("QUOTA", r => r.Quota), ("VALUE", r => r.Value));
    }

    private static async Task AlterAsync(
        AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var added = KeyValues.ParseAll(parsed.GetValue(Add)).ToDictionary(add => add.Key, Number);
        var change = new QuotaAlteration(
            parsed.GetValue(User), parsed.GetValue(ClientId), parsed.GetValue(Ip), added, parsed.GetValue(Remove) ?? []);
        var isDryRun = parsed.GetValue(DryRun);
        await change.RunAsync(admin, isDryRun, cancellation);
        output.Done($"{(isDryRun ? "would alter" : "altered")} the quotas", new { change.Entity, Quotas = change.Values });
    }

    private static double Number(KeyValuePair<string, string> quota) =>
        double.TryParse(quota.Value, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) ? number
            : throw new CommandException($"{quota.Key} must be a number, not '{quota.Value}'");
}
