using Platform.Dashboard.Shared;

namespace Platform.Dashboard.Tests.Shared;

public sealed class EchoesTests
{
    private readonly Echoes _echoes = new();

    [Fact]
    public void The_value_that_a_page_opens_with_is_shown_once()
    {
        Assert.True(_echoes.IsChange("orders"));
        Assert.False(_echoes.IsChange("orders"));
    }

    [Fact]
    public void Neither_the_old_value_nor_a_late_echo_replaces_what_was_typed()
    {
        _echoes.Expect("p");
        _echoes.Expect("pa");
        _echoes.Expect("p");

        Assert.All((string?[])[null, "p", "p", "pa", "p"], value => Assert.False(_echoes.IsChange(value)));
    }

    [Fact]
    public void Going_back_to_a_text_that_was_typed_earlier_is_a_change()
    {
        _echoes.Expect("5");
        _echoes.Expect("7");
        Assert.False(_echoes.IsChange("7"));

        Assert.True(_echoes.IsChange("5"));
    }
}
