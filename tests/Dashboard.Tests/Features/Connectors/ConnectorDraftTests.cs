using Platform.Connect.Herding;
using Platform.Dashboard.Features.Connectors;

namespace Platform.Dashboard.Tests.Features.Connectors;

public sealed class ConnectorDraftTests
{
    private static readonly ConnectorDraft Existing = ConnectorDraft.ForExisting("orders",
        new Dictionary<string, string> { ["query"] = "select *\r\nfrom orders", ["topic.prefix"] = "", ["mode"] = "bulk" });

    [Fact]
    public void Unchanged_fields_keep_their_exact_values_and_an_emptied_field_removes_its_config()
    {
        var edited = Existing.WithFields([new("query", "select *\nfrom orders"), new("topic.prefix", ""), new("mode", ""), new("unset", "")], "tasks.max=2");

        Assert.Equal(["name=orders", "query=select *\r\nfrom orders", "tasks.max=2", "topic.prefix="], edited.Config.Select(one => $"{one.Key}={one.Value}"));
    }

    [Fact]
    public void An_existing_connector_cannot_be_renamed() =>
        Assert.Contains("cannot be renamed", Assert.Throws<FormatException>(() => Existing.WithText("name=other")).Message, StringComparison.Ordinal);

    [Fact]
    public void A_pasted_request_keeps_its_initial_state_through_the_form_and_back()
    {
        var pasted = ConnectorDraft.ForNew(null).WithText("""{"name": "a", "config": {"tasks.max": 2}, "initial_state": "PAUSED"}""");

        var again = pasted.WithText(pasted.WithFields([], "").ToJson());

        Assert.Equal(("a", "2", TargetState.Paused), (again.Name, again.Config["tasks.max"], again.InitialState));
    }
}
