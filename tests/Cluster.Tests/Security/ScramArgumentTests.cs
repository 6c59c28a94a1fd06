using System.Security.Cryptography;
using Platform.Cluster.Security;

namespace Platform.Cluster.Tests.Security;

/// <summary>Credentials in the words of Kafka's tools.</summary>
public sealed class ScramArgumentTests
{
    // The example of RFC 7677: user "user", password "pencil".
    private const string Salt = "W22ZaJ0SNY7soEsUEjb6gQ==";
    private const string SaltedPassword = "xKSVEDI6tPlSysH6mUQZOeeOp01r6B3fcJbodRPcYV0=";

    [Theory]
    [InlineData($"SCRAM-SHA-256=[name=user,password=pencil,salt={Salt}]")]
    [InlineData($"SCRAM-SHA-256=[name=user,salt=\"{Salt}\",saltedpassword=\"{SaltedPassword}\",iterations=4096]")]
    public void A_password_and_its_salted_form_are_the_same_credential(string argument)
    {
        var record = Parse(argument);

        Assert.Equal(("user", (sbyte)1, 4096), (record.Name, record.Mechanism, record.Iterations));
        Assert.Equal("WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=", Convert.ToBase64String(record.StoredKey));
        Assert.Equal("wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU=", Convert.ToBase64String(record.ServerKey));
    }

    [Fact]
    public void Without_salt_each_credential_has_its_own()
    {
        const string argument = "SCRAM-SHA-512=[name=alice,password=secret,iterations=8192]";

        var (one, other) = (Parse(argument), Parse(argument));

        Assert.Equal(((sbyte)2, 8192), (one.Mechanism, one.Iterations));
        Assert.NotEqual(one.Salt, other.Salt);
    }

    [Theory]
    [InlineData("SCRAM-MD5=[name=a,password=hush]", "must begin with SCRAM-SHA-256= or SCRAM-SHA-512=")]
    [InlineData("SCRAM-SHA-256=name=a,password=hush", "in brackets")]
    [InlineData("SCRAM-SHA-256=[password=hush]", "needs name=USER")]
    [InlineData("SCRAM-SHA-256=[name=a]", "user a needs password=")]
    [InlineData("SCRAM-SHA-256=[name=a,password=hush,hush]", "a password that contains a comma")]
    [InlineData("SCRAM-SHA-256=[name=a,password=hush,iterations=4095]", "must be 4096 to 16384, not 4095")]
    [InlineData("SCRAM-SHA-256=[name=a,password=hush,salt=?]", "salt of a SCRAM credential must be Base64")]
    [InlineData($"SCRAM-SHA-256=[name=a,saltedpassword={SaltedPassword}]", "requires its salt")]
    public void What_is_wrong_is_told_without_the_password(string argument, string reason)
    {
        var message = Assert.Throws<FormatException>(() => Parse(argument)).Message;

        Assert.Contains(reason, message);
        Assert.DoesNotContain("hush", message);
    }

    private static UserScramCredentialRecord Parse(string argument) => ScramArgument.Parse(argument, RandomNumberGenerator.GetBytes);
}
