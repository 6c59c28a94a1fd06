using Platform.Serialization.Schemas;

namespace Platform.Api.Tests.SchemaRegistry;

/// <summary>Rule sets that clients would never run, or not as they read, are refused as Confluent's registry does.</summary>
public sealed class RuleSetTests
{
    private static Rule Rule(string? mode = null, string name = "r", string? onFailure = null) =>
        new(name, Kind: "TRANSFORM", Mode: mode, Type: "CEL", OnFailure: onFailure);

    private static RuleSet Set(string phase, params Rule[] rules) => phase switch
    {
        "migration" => new RuleSet(MigrationRules: rules),
        "domain" => new RuleSet(DomainRules: rules),
        _ => new RuleSet(EncodingRules: rules),
    };

    [Theory]
    [InlineData("migration", "UPGRADE DOWNGRADE UPDOWN")]
    [InlineData("domain", "WRITE READ WRITEREAD")]
    [InlineData("encoding", "WRITE READ WRITEREAD")]
    public void A_phase_has_its_own_modes(string phase, string allowed)
    {
        foreach (var mode in Platform.Serialization.Schemas.Rule.MigrationModes.Concat(Platform.Serialization.Schemas.Rule.DataModes))
            Assert.Equal(allowed.Split(' ').Contains(mode), Set(phase, Rule(mode)).Problem() is null);
    }

    [Theory]
    [InlineData("UPGRADE", "NONE,ERROR", false)]
    [InlineData("UPDOWN", "NONE,ERROR", true)]
    [InlineData("UPGRADE", "ERROR", true)]
    public void Only_a_mode_of_two_directions_has_two_actions(string mode, string onFailure, bool isValid) =>
        Assert.Equal(isValid, Set("migration", Rule(mode, onFailure: onFailure)).Problem() is null);

    [Theory]
    [InlineData("a-1_b", true)]
    [InlineData("_a", true)]
    [InlineData("prüfen", true)]
    [InlineData("1a", false)]
    [InlineData("a b", false)]
    [InlineData("a.b", false)]
    [InlineData("", false)]
    public void Names_are_those_of_identifiers(string name, bool isValid) =>
        Assert.Equal(isValid, Set("domain", Rule(name: name)).Problem() is null);

    [Fact]
    public void A_name_is_given_once_in_all_phases_together() => Assert.Contains("twice",
        new RuleSet(MigrationRules: [Rule("UPGRADE")], EncodingRules: [Rule()]).Problem(), StringComparison.Ordinal);

    [Fact]
    public void A_rule_that_does_not_say_how_it_runs_transforms_on_writing_and_reading()
    {
        var rule = new Rule("r", Type: "ENCRYPT");

        Assert.Equal(("TRANSFORM", "WRITEREAD"), (rule.Kind, rule.Mode));
        Assert.Equal("READ", new Rule("r", Mode: "read").Mode);
    }
}
