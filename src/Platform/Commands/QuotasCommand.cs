using System.Globalization;

namespace Platform.Commands;

/// <summary>`platform quotas`: how much users and clients may produce and fetch (KIP-546).</summary>
internal static class QuotasCommand
{
    private const string DefaultName = "<default>";

    private static readonly Option<string?> User = new("--user")
    {
        Description = $"User name, or {DefaultName} for the default user quota.",
    };

    private static readonly Option<string?> ClientId = new("--client-id")
    {
        Description = $"Client id, or {DefaultName} for the default client quota.",
    };

    private static readonly Option<string[]> Add = new("--add")
    {
        Description = "Quota to set, such as producer_byte_rate=1048576; may be repeated.",
    };

    private static readonly Option<string[]> Remove = new("--remove") { Description = "Quota to remove; may be repeated." };

    /// <summary>The noun with its verbs.</summary>
    public static Command Create() => new("quotas", "List and alter client quotas.")
    {
        ClientCommand.ForAdmin("list", "List all quotas.", ListAsync),
        ClientCommand.ForAdmin("alter", "Set and remove quotas of a user, a client id, or both.", AlterAsync,
            User, ClientId, Add, Remove),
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
        var entity = new Dictionary<string, string?>(StringComparer.Ordinal);
        foreach (var (type, name) in ((string, string?)[])[("user", parsed.GetValue(User)), ("client-id", parsed.GetValue(ClientId))])
            if (name is not null)
                entity[type] = name == DefaultName ? null : name;
        if (entity.Count == 0)
            throw new CommandException("a quota needs an entity: specify --user, --client-id, or both");
        var values = KeyValues.ParseAll(parsed.GetValue(Add)).ToDictionary(add => add.Key, add => (double?)Number(add));
        foreach (var key in parsed.GetValue(Remove) ?? [])
            values[key] = null;
        if (values.Count == 0)
            throw new CommandException("specify what to change: --add quota=value, or --remove quota");
        await admin.AlterClientQuotasAsync(entity, values, cancellation);
        output.Done("altered the quotas", new { Entity = entity, Quotas = values });
    }

    private static double Number(KeyValuePair<string, string> quota) =>
        double.TryParse(quota.Value, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) ? number
            : throw new CommandException($"{quota.Key} must be a number, not '{quota.Value}'");
}
