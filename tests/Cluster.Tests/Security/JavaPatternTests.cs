using Platform.Cluster.Security;
using Platform.Protocol.JavaRegex;

namespace Platform.Cluster.Tests.Security;

/// <summary>Patterns of principal rules. The expected results are those of java.util.regex in Java 17.</summary>
public sealed class JavaPatternTests
{
    [Theory]
    [InlineData(@"\p{Alnum}+", "alice7", "alicé")]
    [InlineData(@"\p{Alpha}\p{Digit}\p{Punct}", "a1$", "a1§")]
    [InlineData(@"\p{Lower}+\p{Upper}", "abC", "äbC")]
    [InlineData(@"\p{XDigit}+\p{Blank}\p{Graph}\p{Print}", "fF0 ~ ", "g ~ ")]
    [InlineData(@"\P{Cntrl}\p{ASCII}\p{Space}", "äa ", "aä ")]
    [InlineData(@"[\p{Alnum}._-]+", "a.b_c-d", "a,b")]
    [InlineData(@"[^\p{Space},]+", "alice", "al ice")]
    [InlineData(@"\w+", "a_1", "jörg")]
    [InlineData(@"\d", "7", "٣")]
    [InlineData(@"a\sb", "a b", "a\u00A0b")]
    [InlineData(@"a\hb", "a\u00A0b", "ab")]
    [InlineData(@"\W\D\S\H\V", "äaaaa", "aaaaa")]
    [InlineData(@"(?U)\w+\p{Alpha}", "jörgé", "a-b")]
    [InlineData(@"\p{javaLowerCase}+\p{javaUpperCase}", "äÖ", "ÄÖ")]
    [InlineData(@"\p{javaLetterOrDigit}+\p{javaWhitespace}", "ä1 ", "ä1-")]
    [InlineData(@"\p{javaJavaIdentifierStart}\p{javaJavaIdentifierPart}*", "$a1", "1a")]
    [InlineData(@"\p{IsAlphabetic}+\p{IsDigit}", "é٣", "é-")]
    [InlineData(@"\pL\p{IsLu}\p{gc=Nd}", "aB1", "ab1")]
    [InlineData(@"\p{IsLatin}+", "Jörg", "Юрий")]
    [InlineData(@"\p{script=Cyrillic}+", "Юрий", "Jörg")]
    [InlineData(@"\p{InGreek}+\p{InBASIC_LATIN}", "αβa", "αβé")]
    [InlineData(@"\p{IsHan}+\p{IsHiragana}", "山田さ", "山田a")]
    [InlineData(@"[a-z&&[^aeiou]]+", "xyz", "xyza")]
    [InlineData(@"[a-c[x-z]]+", "ax", "a]")]
    [InlineData(@"[^a[b]]", "c", "b")]
    [InlineData(@"[a-z-[aeiou]]+", "a-e", "A")]
    [InlineData(@"[]a]+", "]a", "b")]
    [InlineData(@"\QCN=a.b\E.*", "CN=a.b,O=x", "CN=axb")]
    [InlineData(@"a*+b", "aab", "aa")]
    [InlineData(@"a++a|c", "c", "aaa")]
    [InlineData(@"a{2,3}?b", "aab", "ab")]
    [InlineData(@"\x{e9}\0101\x42\u0043\_\=", "éABC_=", "eABC_=")]
    [InlineData(@"(?i)cn=k[a-c]", "CN=KB", "cn=\u212Ab")]
    [InlineData(@"(?i)é", "é", "É")]
    [InlineData(@"(?iu)é", "É", "e")]
    [InlineData(@"(?i:a)b", "Ab", "AB")]
    [InlineData(@"(?i)[^a]", "b", "A")]
    [InlineData(@"(?x) a \  b # comment", "a b", "ab")]
    [InlineData(@"(?<first>a)(b)\2\k<first>", "abba", "abaa")]
    [InlineData(@"(?!admin).*", "alice", "admin1")]
    [InlineData(@"\bal\Bice\b", "alice", "al ice")]
    [InlineData(@"😀+", "😀😀", "a")]
    public void A_pattern_matches_what_it_matches_in_Java(string pattern, string matching, string other)
    {
        var regex = JavaPattern.Whole(pattern);

        Assert.Matches(regex, matching);
        Assert.DoesNotMatch(regex, other);
    }

    [Fact]
    public void A_dot_matches_no_line_terminator() =>
        Assert.All("\n\r\u0085\u2028\u2029", terminator => Assert.DoesNotMatch(JavaPattern.Whole("a.b"), $"a{terminator}b"));

    [Fact]
    public void Named_groups_are_numbered_in_sequence_with_the_others() =>
        Assert.Equal("alice@users.alice3", PrincipalMapping.Parse("RULE:CN=(?<name>.*),OU=(.*)/$1@$2.$13/").Map("CN=alice,OU=users"));

    [Fact]
    public void Kerberos_rules_understand_Java_classes() =>
        Assert.Equal("web", KerberosNames.Parse([@"RULE:[1:$1](\p{Alnum}+)s/\p{Digit}//g"], null).Map("web01@EXAMPLE.COM"));

    [Theory]
    [InlineData(@"\p{Nonsense}")]
    [InlineData("[a")]
    [InlineData("[z-a]")]
    [InlineData("a)|(b")]
    [InlineData("*a")]
    [InlineData(@"\y")]
    [InlineData(@"a\")]
    public void An_invalid_pattern_is_rejected(string pattern) => Assert.ThrowsAny<ArgumentException>(() => JavaPattern.Whole(pattern));
}
