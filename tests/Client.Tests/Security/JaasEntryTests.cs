using Platform.Client.Security;

namespace Platform.Client.Tests.Security;

/// <summary>JAAS text as people write it, against what Kafka 4.4 makes of the same.</summary>
public sealed class JaasEntryTests
{
    private const string Plain = "org.apache.kafka.common.security.plain.PlainLoginModule";

    [Theory]
    [InlineData("required username=\"alice\" password=\"hush\";", "hush")]
    [InlineData("REQUIRED username='alice' password=\"it's\";", "it's")]
    [InlineData("required username=alice password=b-c.d_e$;", "b-c.d_e$")]
    [InlineData("required\n  username = \"alice\" // who\n  password=\"a/b;c\" /* what */ ;\n", "a/b;c")]
    [InlineData("required username=\"alice\"password=\"a\\\"b\\\\c\\n\\101\\x\";", "a\"b\\c\nAx")]
    [InlineData("required username=\"alice\" password=\"\\7771\\8\";", "?718")]
    [InlineData("required username=alice password=größe;", "größe")]
    public void Values_are_words_or_quoted(string rest, string password)
    {
        var entry = JaasEntry.Parse($"{Plain} {rest}");

        Assert.Equal((LoginModule.Plain, "alice", password), (entry.Module, entry["username"], entry["password"]));
        Assert.DoesNotContain(password, entry.ToString());
    }

    [Theory]
    [InlineData("required username=alice password=hush", "an entry ends with a semicolon")]
    [InlineData("required username=alice password=hush/1;", "the value of password needs quotes")]
    [InlineData("required username=alice password=hush//1;", "the value of password needs quotes")]
    [InlineData("required username=alice password=1hush;", "the value of password needs quotes")]
    [InlineData("required username=alice@hush;", "the value of username needs quotes")]
    [InlineData("required username=\"alice\" password=\"hush;", "the value of password has no closing \"")]
    [InlineData("required username=\"alice\" password \"hush\";", "'='")]
    [InlineData("username=\"alice\" password=\"hush\";", "followed by one of required")]
    [InlineData("required; org.apache.kafka.common.security.plain.PlainLoginModule required;", "more than one login module")]
    [InlineData("", "required, after the login module is missing")]
    public void What_is_wrong_is_told_without_the_password(string rest, string reason)
    {
        var message = Assert.Throws<FormatException>(() => JaasEntry.Parse($"{Plain} {rest}")).Message;

        Assert.Contains(reason, message);
        Assert.DoesNotContain("hush", message);
    }

    [Theory, Against(Attempt.ForeignLoginModule)]
    [InlineData("com.sun.security.auth.module.JndiLoginModule")]
    [InlineData("com.sun.security.auth.module.LdapLoginModule")]
    [InlineData("PlainLoginModule")]
    public void A_class_that_is_not_known_is_refused_by_its_name(string name) => Assert.Contains($"the login module {name} is not supported",
        Assert.Throws<FormatException>(() => JaasEntry.Parse($"{name} required;")).Message);

    [Fact]
    public void A_file_has_entries_by_the_name_of_their_context()
    {
        var file = JaasEntry.ParseFile($$"""
            // Written for brokers.
            KafkaServer {
                {{Plain}} required username="admin" password="a" user_admin="a" user_alice="b";
                org.apache.kafka.common.security.scram.ScramLoginModule required;
            };
            client.KafkaServer { };
            """);

        Assert.Equal(["KafkaServer", "client.KafkaServer"], file.Keys);
        Assert.Equal([LoginModule.Plain, LoginModule.Scram], file["KafkaServer"].Select(entry => entry.Module));
        Assert.Equal([new("admin", "a"), new("alice", "b")], file["KafkaServer"][0].Users);
    }
}
