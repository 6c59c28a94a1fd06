using Platform.Api.Queues;
using Platform.Dashboard.Auditing;
using Platform.Dashboard.Features.Queues;

namespace Platform.Dashboard.Tests.Features.Queues;

public sealed class QueueCommandsTests
{
    private static readonly RedriveRequest All = new(All: true);

    private readonly AuditTrail _audit = new(new(), new AuditLog(new()));

    [Fact]
    public async Task A_redrive_leaves_out_dead_letters_that_are_newer_than_its_preview()
    {
        await using var nodes = await TestCluster.StartBrokersAsync(1);
        await using var proxy = await LocalRestProxy.StartAsync(nodes.BootstrapServers);
        await proxy.CreateQueueAsync("invoices", "orders", deadLetters: 2);
        var commands = new QueueCommands(Viewers.With(Role.Operator, new()), proxy.Connection, _audit);

        var (preview, _) = await commands.PreviewAsync("invoices", All);
        await proxy.AddDeadLettersAsync("invoices", 1);
        var (result, error) = await commands.RedriveAsync("invoices", All, preview!);

        Assert.Null(error);
        Assert.Equal(2, result!.Count);
        await Eventually.EqualAsync(1, () => proxy.CountDeadLettersAsync("invoices"));
        Assert.Contains("redrive 2 dead letters", Assert.Single(_audit.Entries).ToString());
    }

    [Theory]
    [InlineData(Role.Reader, false, "You need the operator role")]
    [InlineData(Role.Admin, true, "The dashboard is read-only")]
    public async Task A_denied_redrive_is_audited(Role role, bool isReadOnly, string expected)
    {
        var options = new DashboardOptions { IsReadOnly = isReadOnly };
        using var connection = new QueueConnection(options);
        var commands = new QueueCommands(Viewers.With(role, options), connection, _audit);

        Assert.StartsWith(expected, (await commands.PreviewAsync("invoices", All)).Error);
        Assert.StartsWith(expected, (await commands.RedriveAsync("invoices", All, new(1, 0, 1))).Error);
        Assert.Contains(expected, Assert.Single(_audit.Entries).ToString());
    }
}
