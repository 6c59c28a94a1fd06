using Platform.Cluster.Security;

namespace Platform.Cluster.Tests.Security;

/// <summary>Rules that make users of Kerberos principals, against what Kafka 4.4 makes of the same.</summary>
public sealed class KerberosNamesTests
{
    [Theory]
    [InlineData("DEFAULT", "alice@HERE", "alice")]
    [InlineData("DEFAULT", "kafka/node1@HERE", "kafka")]
    [InlineData("RULE:[1:$1]", "alice@ELSEWHERE", "alice")]
    [InlineData("RULE:[1:$1],DEFAULT", "kafka/node1@HERE", "kafka")]
    [InlineData("RULE:[2:$1-$2]", "kafka/node1@HERE", "kafka-node1")]
    [InlineData("RULE:[1:$1.$0](.*ELSEWHERE)s/[.].*//,DEFAULT", "alice@ELSEWHERE", "alice")]
    [InlineData("RULE:[1:$1.$0](.*ELSEWHERE)s/[.].*//,DEFAULT", "bob@HERE", "bob")]
    [InlineData("RULE:[1:$1@$0](.*@ELSEWHERE)s/@.*//", "alice@ELSEWHERE", "alice")]
    [InlineData("RULE:[1:$1]s/l/L/", "lilly@HERE", "Lilly")]
    [InlineData("RULE:[1:$1]s/l/L/g", "lilly@HERE", "LiLLy")]
    [InlineData("RULE:[1:$1]s/(.)i/i$1$12/", "lilly@HERE", "ill2lly")]
    [InlineData("RULE:[1:$1]/U", "alice@HERE", "ALICE")]
    [InlineData("RULE:[1:$1]s/A/b/g/L", "AnnA@HERE", "bnnb")]
    [InlineData("RULE:[1:$1]L", "Alice@HERE", "alice")]
    [InlineData("RULE:[2:admin](nobody),RULE:[2:$2](node.*)", "kafka/node1@HERE", "node1")]
    public void The_first_rule_that_fits_decides(string rules, string principal, string user) => Assert.Equal(user, Map(rules, principal));

    [Theory]
    [InlineData("DEFAULT", "alice@ELSEWHERE")]
    [InlineData("DEFAULT", "alice@here")]
    [InlineData("DEFAULT", "a/b/c@HERE")]
    [InlineData("RULE:[2:$1]", "alice@HERE")]
    [InlineData("RULE:[1:$1](ali)", "alice@HERE")]
    [InlineData("RULE:[1:$1@$0],DEFAULT", "alice@HERE")]
    [InlineData("RULE:[2:$1/$2],DEFAULT", "kafka/node1@HERE")]
    public void Whom_no_rule_fits_or_one_leaves_with_a_realm_does_not_get_in(string rules, string principal) => Assert.Null(Map(rules, principal));

    [Fact]
    public void Without_a_realm_of_its_own_a_machine_takes_nobody_by_default() => Assert.Null(KerberosNames.Parse(["DEFAULT"], null).Map("alice@HERE"));

    [Fact]
    public void A_pattern_that_could_take_for_ever_lets_nobody_in() =>
        Assert.Null(Map("RULE:[1:$1]s/(?=a).*a.*a.*a.*a.*a.*a.*a.*a.*a.*a.*a.*a.*!//,DEFAULT", $"{new string('a', 400)}@HERE"));

    [Theory]
    [InlineData("default", "'default' must be DEFAULT or")]
    [InlineData("RULE:[1:$1](a", "must be DEFAULT or")]
    [InlineData("RULE:[:$1]", "must be DEFAULT or")]
    [InlineData("RULE:[1:$1]/LU", "must be DEFAULT or")]
    [InlineData("RULE:[1:$2]", "$1 to $1")]
    [InlineData("RULE:[1:$]", "$1 to $1")]
    [InlineData("RULE:[1:$1]([)", "is invalid")]
    public void Rules_that_mean_nothing_are_refused(string rules, string reason) =>
        Assert.Contains(reason, Assert.Throws<FormatException>(() => Map(rules, "alice@HERE")).Message);

    private static string? Map(string rules, string principal) => KerberosNames.Parse(rules.Split(','), "HERE").Map(principal);
}
