using Platform.Cluster.Security;

namespace Platform.Cluster.Tests.Security;

/// <summary>Rules that make users of certificates, against what Kafka 4.4 makes of the same.</summary>
public sealed class PrincipalMappingTests
{
    private const string Duke = "CN=Duke,OU=ServiceUsers,O=Org,C=US";

    [Theory]
    [InlineData("DEFAULT", Duke)]
    [InlineData(" , DEFAULT ,", Duke)]
    [InlineData("RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/", "Duke")]
    [InlineData("RULE:^CN=(.*?),OU=Other.*$/$1/L , RULE:^CN=(.*?),OU=(.*?),.*$/$1@$2/U,DEFAULT", "DUKE@SERVICEUSERS")]
    [InlineData("RULE:^CN=(.*?),.*$/$1@/L", "duke@")]
    [InlineData("RULE:^CN=(.*?),.*$/$1$2$12/", "Duke$2Duke2")]
    [InlineData("RULE:^CN=(.*?),.*$/$0-$1/", Duke + "-Duke")]
    [InlineData("RULE:^CN=(.*?),.*$/a\\/b\\$1/", "a/b$1")]
    [InlineData("RULE:^CN=(?<name>.*?),.*$/${name}/", "Duke")]
    public void The_first_rule_that_fits_decides(string rules, string user) => Assert.Equal(user, PrincipalMapping.Parse(rules).Map(Duke));

    [Theory, Against(Attempt.HalfFittingRule)]
    [InlineData("RULE:CN=Duke/x/")]
    [InlineData("RULE:^cn=(.*?),.*$/$1/")]
    [InlineData("RULE:^CN=(.*?),.*$//")]
    public void Where_no_rule_fits_the_whole_name_nobody_gets_in(string rules) => Assert.Null(PrincipalMapping.Parse(rules).Map(Duke));

    [Fact]
    public void A_line_end_after_the_name_is_part_of_it() => Assert.Null(PrincipalMapping.Parse("RULE:^CN=Duke$/admin/").Map("CN=Duke\n"));

    [Theory]
    [InlineData("RULE:(a+)+$/admin/")]
    [InlineData("RULE:(?=a)(a+)+$/admin/")]
    public void A_pattern_that_could_take_for_ever_fits_nobody(string rules) =>
        Assert.Null(PrincipalMapping.Parse(rules).Map($"{new string('a', 40)}!"));

    [Theory]
    [InlineData("rubbish", "'rubbish' must be DEFAULT or")]
    [InlineData("default", "'default' must be DEFAULT or")]
    [InlineData("DEFAULT RULE:a/b/", "'DEFAULT RULE:a/b/' must be DEFAULT or")]
    [InlineData("DEFAULT,RULE:^CN=(.*?),.*$/$1", "'RULE:^CN=(.*?),.*$/$1' must be DEFAULT or")]
    [InlineData("RULE:a/b/LU", "must be DEFAULT or")]
    [InlineData("RULE:(/b/", "is invalid")]
    [InlineData("", "there is no rule")]
    public void Rules_that_mean_nothing_are_refused(string rules, string reason) =>
        Assert.Contains(reason, Assert.Throws<FormatException>(() => PrincipalMapping.Parse(rules)).Message);
}
