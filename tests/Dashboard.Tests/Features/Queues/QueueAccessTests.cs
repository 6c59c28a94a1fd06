using Platform.Api.Queues;
using Platform.Dashboard.Features.Queues;
using Platform.Dashboard.Features.Sql;

namespace Platform.Dashboard.Tests.Features.Queues;

public sealed class QueueAccessTests
{
    [Theory]
    [InlineData(Role.Reader, "payments", "expired")]
    [InlineData(Role.Viewer, "payments", "•••")]
    [InlineData(Role.Admin, "orders", "•••")]
    [InlineData(Role.Admin, "dlq.invoices", "•••")]
    public void An_error_is_hidden_unless_the_user_may_see_the_whole_record(Role role, string masked, string expected)
    {
        var options = new DashboardOptions { Masking = [$"{masked} value.card replace"] };
        var queue = new QueueDescription("invoices", "orders", "dlq.invoices", 1, 1, 1, 1, new(0, 0, 0, 0, null, []));

        Assert.Equal(expected, new QueueAccess(options, Viewers.With(role, options)).VisibleError(queue, "expired"));
    }

    [Theory]
    [InlineData(Role.Operator, "https://example.com/•••")]
    [InlineData(Role.Admin, "https://example.com/token")]
    public void Only_an_admin_sees_the_path_of_a_webhook(Role role, string expected)
    {
        var webhook = new WebhookDescription("https://example.com/token", 1, 1, WebhookStates.Active);

        Assert.Equal(expected, new QueueAccess(new(), Viewers.With(role, new())).VisibleUrl(webhook));
    }

    [Fact]
    public void SQL_reads_a_dead_letter_topic_only_if_no_masking_rule_exists()
    {
        var admin = Viewers.With(Role.Admin, new());

        Assert.Null(new SqlAccess(new(), admin).WhyMasked("dlq.invoices"));
        Assert.NotNull(new SqlAccess(new() { Masking = ["orders value replace"] }, admin).WhyMasked("dlq.invoices"));
    }
}
