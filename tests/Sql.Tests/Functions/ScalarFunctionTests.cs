using Platform.Sql.Tests.Expressions;

namespace Platform.Sql.Tests.Functions;

public sealed class ScalarFunctionTests : ExpressionTest
{
    [Theory]
    [InlineData("ARRAY[ABS(-n), SIGN(-0.5), CEIL(n)]", "[7, -1, 7]")]
    [InlineData("ARRAY[CEIL(-1.5), FLOOR(-1.5), ABS(-1.5)]", "[-1.0, -2.0, 1.5]")]
    [InlineData("ARRAY[ROUND(2.5e0), ROUND(-2.5e0), TRUNC(-2.9e0), ROUND(1250, -2)]", "[3, -2, -2, 1300]")]
    [InlineData("ARRAY[ROUND(1.255, 2), ROUND(-1.255, 2), TRUNC(1.259, 2)]", "[1.260, -1.250, 1.250]")]
    [InlineData("ARRAY[ROUND(1.5e0, 2147483647), ROUND(9.5e0, -2147483647)]", "[1.5, 0.0]")]
    [InlineData("ARRAY[CBRT(27), POWER(2, 10), LOG(2, 8), LOG(1, 8), EXP(0), DEGREES(PI())]", "[3.0, 1024.0, 3.0, NaN, 1.0, 180.0]")]
    [InlineData("ARRAY[GREATEST(1, no_int, n), LEAST(no_int, no_int)]", "[7, null]")]
    [InlineData("ROUND(GEO_DISTANCE(0, 0, 0, 180, 'miles'))", "12438")]
    [InlineData("RANDOM() < 1", "true")]
    public void Number_functions(string sql, string expected) => Assert.Equal(expected, Evaluate(sql));

    [Theory]
    [InlineData("INITCAP(TRIM('  hello wORLD '))", "Hello World")]
    [InlineData("CONCAT_WS('-', 'a', no_text, '', 'b')", "a--b")]
    [InlineData("ARRAY[SUBSTRING('stream', -3), SUBSTRING('stream', 2, 2147483647), SUBSTRING('stream', 9)]", "[eam, tream, ]")]
    [InlineData("ARRAY[INSTR('abab', 'b', 1, 2), INSTR('abab', 'ab', -1), INSTR('abab', 'ab', -1, 2), INSTR(no_text, 'a')]", "[4, 3, 1, 0]")]
    [InlineData("ARRAY[REPLACE('aba', 'a', 'cc'), REPLACE('ab', '', '-')]", "[ccbcc, -a-b-]")]
    [InlineData("ARRAY[LPAD('7', 4, 'ab'), RPAD('7', 2, 'ab'), LPAD('abc', 1, 'x'), RPAD('a', -1, 'x')]", "[aba7, 7a, a, null]")]
    [InlineData("ARRAY[SPLIT('a,,b', ','), SPLIT('ab', '')]", "[[a, , b], [a, b]]")]
    [InlineData("SPLIT_TO_MAP('a=1;b;a=2', ';', '=')", "{a=2}")]
    [InlineData("ARRAY[ELT(2, 'a', 'b'), ELT(3, 'a', 'b'), CHR(65), CHR('\\u0042'), CHR(-1)]", "[b, null, A, B, null]")]
    [InlineData("FIELD('b', 'a', 'b')", "2")]
    [InlineData("ARRAY[MASK('Ab-1'), MASK('Ab 1', '?', NULL), MASK_LEFT('Abc', 1), MASK_RIGHT('Abc', 9)]", "[Xx-n, ?b-n, Xbc, Xxx]")]
    [InlineData("ARRAY[MASK_KEEP_LEFT('Abc', 1), MASK_KEEP_RIGHT('Abc', 1)]", "[Axx, Xxc]")]
    public void Text_functions(string sql, string expected) => Assert.Equal(expected, Evaluate(sql));

    [Theory]
    [InlineData("FROM_BYTES(CONCAT(SUBSTRING(TO_BYTES('00ff80', 'hex'), 2), TO_BYTES('A', 'ascii')), 'hex')", "FF8041")]
    [InlineData("LEN(SPLIT(TO_BYTES('é,a', 'utf8'), TO_BYTES(',', 'utf8'))[1])", "2")]
    [InlineData("ENCODE('0x6869', 'hex', 'base64')", "aGk=")]
    [InlineData("INT_FROM_BYTES(TO_BYTES('feffffff', 'hex'), 'LITTLE_ENDIAN')", "-2")]
    [InlineData("MD5('abc')", "900150983cd24fb0d6963f7d28e17f72")]
    [InlineData("UUID(TO_BYTES('000102030405060708090a0b0c0d0e0f', 'hex'))", "00010203-0405-0607-0809-0a0b0c0d0e0f")]
    [InlineData("LEN(UUID())", "36")]
    public void Byte_functions(string sql, string expected) => Assert.Equal(expected, Evaluate(sql));

    [Theory]
    [InlineData("REGEXP_EXTRACT('(?<x>\\p{Alpha}+)(\\d+)', '-ab12', 2)", "12")]
    [InlineData("REGEXP_EXTRACT_ALL('\\d++', 'a1b22')", "[1, 22]")]
    [InlineData("REGEXP_EXTRACT_ALL('a', 'a', 1)", "null")]
    [InlineData("REGEXP_REPLACE('a1b2', '([a-z])(\\d)', '$2\\$$1')", "1$a2$b")]
    [InlineData("REGEXP_SPLIT_TO_ARRAY('a, b,', ',\\s*')", "[a, b, ]")]
    public void Regular_expression_functions(string sql, string expected) => Assert.Equal(expected, Evaluate(sql));

    [Theory]
    [InlineData("EXTRACTJSONFIELD('{\"a\": [{\"b c\": {\"d\": 1.50}}]}', '$.a[0][\"b c\"]')", "{\"d\":1.50}")]
    [InlineData("EXTRACTJSONFIELD('{\"a\": null}', '$.a') IS NULL", "true")]
    [InlineData("ARRAY[IS_JSON_STRING('[1]'), IS_JSON_STRING('[1'), IS_JSON_STRING(''), IS_JSON_STRING('[\"\\ud800\"]')]", "[true, false, false, false]")]
    [InlineData("ARRAY[JSON_ARRAY_CONTAINS('[1, \"2\"]', 1), JSON_ARRAY_CONTAINS('[1, \"2\"]', 2), JSON_ARRAY_CONTAINS('x', 2)]", "[true, false, false]")]
    [InlineData("ARRAY[JSON_ARRAY_LENGTH('[1, [2, 3]]'), JSON_ARRAY_LENGTH('{}')]", "[2, null]")]
    [InlineData("ARRAY[JSON_CONCAT('{\"a\": 1}', '{\"a\": 2, \"b\": 3}'), JSON_CONCAT('[1]', '{}')]", "[{\"a\":2,\"b\":3}, [1,{}]]")]
    [InlineData("ARRAY[JSON_ITEMS('[\"\\u00e9\", 1]'), JSON_KEYS('{\"b\": 1, \"a\": 2}')]", "[[\"é\", 1], [b, a]]")]
    [InlineData("JSON_RECORDS('{\"a\": \"x\", \"b\": [\"y\"]}')", "{a=x, b=[\"y\"]}")]
    [InlineData("TO_JSON_STRING(STRUCT(a := ARRAY[1e0, NULL], b := MAP('\"' := FROM_DAYS(0))))", "{\"A\":[1.0,null],\"B\":{\"\\\"\":\"1970-01-01\"}}")]
    public void Json_functions(string sql, string expected) => Assert.Equal(expected, Evaluate(sql));

    [Theory]
    [InlineData("URL_ENCODE_PARAM('a b&é~*')", "a+b%26%C3%A9%7E*")]
    [InlineData("URL_DECODE_PARAM('a+b%26%C3%A9')", "a b&é")]
    [InlineData("ARRAY[URL_EXTRACT_PROTOCOL('ftp://h'), URL_EXTRACT_HOST('ftp://me@Example.org:21/'), URL_EXTRACT_HOST('a/b')]", "[ftp, Example.org, null]")]
    [InlineData("ARRAY[URL_EXTRACT_PORT('x://[::1]:80/'), URL_EXTRACT_PORT('x://h/')]", "[80, null]")]
    [InlineData("ARRAY[URL_EXTRACT_PATH('x://h/a%20b?q#f'), URL_EXTRACT_QUERY('x://h/?q#f'), URL_EXTRACT_FRAGMENT('x://h/?q#f')]", "[/a b, q, f]")]
    [InlineData("URL_EXTRACT_PARAMETER('x://h?a=1%262&a=3', 'a')", "1&2")]
    public void Url_functions(string sql, string expected) => Assert.Equal(expected, Evaluate(sql));

    [Theory]
    [InlineData("ARRAY[ARRAY_SORT(ARRAY[2, NULL, 1]), ARRAY_SORT(ARRAY[1, NULL, 2], 'desc')]", "[[1, 2, null], [2, 1, null]]")]
    [InlineData("ARRAY[ARRAY_MAX(ARRAY[1, NULL, 3]), ARRAY_MIN(ARRAY[2, NULL]), ARRAY_LENGTH(no_items)]", "[3, 2, null]")]
    [InlineData("ARRAY[ARRAY_UNION(ARRAY[1, 1], ARRAY[2]), ARRAY_EXCEPT(ARRAY[1, 2], ARRAY[2]), ARRAY_INTERSECT(ARRAY[1, 2], ARRAY[2])]", "[[1, 2], [1], [2]]")]
    [InlineData("ARRAY[ARRAY_CONCAT(no_items, ARRAY[1]), ARRAY_REMOVE(ARRAY[1, NULL], no_int), ARRAY_DISTINCT(ARRAY[2, 1, 2])]", "[[1], [1], [2, 1]]")]
    [InlineData("ARRAY[ARRAY_CONTAINS(ARRAY[rowtime], 1000), ARRAY_CONTAINS(no_items, 1)]", "[true, false]")]
    [InlineData("ARRAY_JOIN(ARRAY[1e0, NULL], '|')", "1.0|null")]
    [InlineData("ARRAY[SLICE(ARRAY[1, 2, 3], 2, no_int), SLICE(ARRAY[1], 1, 2), GENERATE_SERIES(5, 0, -2)]", "[[2, 3], null, [5, 3, 1]]")]
    [InlineData("ENTRIES(MAP_UNION(AS_MAP(ARRAY['b', 'a'], ARRAY[1, 2]), MAP('b' := 3)), true)", "[Struct{K=a,V=2}, Struct{K=b,V=3}]")]
    [InlineData("MAP_KEYS(MAP('a' := 1))[1] + CAST(MAP_VALUES(MAP('a' := 1)) AS STRING)", "a[1]")]
    [InlineData("ARRAY[COALESCE(no_int, n), IFNULL(no_int, 1), NULLIF(n, 7), AS_VALUE(n)]", "[7, 1, null, 7]")]
    public void Collection_functions(string sql, string expected) => Assert.Equal(expected, Evaluate(sql));

    [Theory]
    [InlineData("TIMESTAMPSUB(HOURS, 25, '2024-03-01')", "2024-02-28T23:00:00.000")]
    [InlineData("DATEADD(HOURS, 49, PARSE_DATE('2024-02-28T10', 'yyyy-MM-dd'))", "2024-03-01")]
    [InlineData("FORMAT_TIME(TIMEADD(MINUTE, 90, PARSE_TIME('23', 'HH')), 'HH:mm')", "00:30")]
    [InlineData("CONVERT_TZ('2024-07-01T12:00', 'Europe/Berlin', '-01:00')", "2024-07-01T09:00:00.000")]
    [InlineData("ARRAY[UNIX_DATE(FROM_DAYS(3)), STRINGTODATE('1970-02', 'yyyy-MM'), UNIX_TIMESTAMP(FROM_UNIXTIME(5))]", "[3, 31, 5]")]
    [InlineData("TIMESTAMPTOSTRING(STRINGTOTIMESTAMP('1999', 'yyyy'), 'yy') + DATETOSTRING(1, 'dd')", "9902")]
    [InlineData("UNIX_TIMESTAMP() > 0 AND UNIX_DATE() > 0", "true")]
    public void Time_functions(string sql, string expected) => Assert.Equal(expected, Evaluate(sql));

    [Theory]
    [InlineData("GENERATE_SERIES(-9223372036854775807, 9223372036854775807)", "limit")]
    [InlineData("LPAD('a', 2147483647, 'b')", "limit")]
    [InlineData("REPLACE(LPAD('a', 10000, 'a'), 'a', LPAD('b', 10000, 'b'))", "limit")]
    [InlineData("REGEXP_REPLACE(LPAD('a', 10000, 'a'), '.+', LPAD('$0', 10000, '$0'))", "limit")]
    [InlineData("REGEXP_EXTRACT('(a+)+\\1b', LPAD('a', 60, 'a'))", "REGEXP_EXTRACT failed")]
    [InlineData("REGEXP_EXTRACT(LPAD('a', 20000, 'a'), 'a')", "limit")]
    [InlineData("JSON_KEYS(LPAD('[', 100000, '['))", "depth")]
    public void A_row_cannot_create_a_huge_value_or_stall_the_query(string sql, string reason) => AssertFailsForTheRow(sql, reason);

    [Theory]
    [InlineData("GENERATE_SERIES(1, 5, -1)", "step")]
    [InlineData("REGEXP_EXTRACT('(', 'a')", "invalid")]
    [InlineData("TO_BYTES('a', 'ebcdic')", "not an encoding")]
    [InlineData("TO_BYTES('xy', 'hex')", "TO_BYTES failed")]
    [InlineData("BIGINT_FROM_BYTES(TO_BYTES('00', 'hex'))", "8 bytes")]
    [InlineData("EXTRACTJSONFIELD('{}', 'a')", "not a JSON path")]
    [InlineData("URL_EXTRACT_HOST('http://a b')", "not a valid URL")]
    [InlineData("GEO_DISTANCE(91, 0, 0, 0)", "latitude")]
    [InlineData("MASK_LEFT('a', -1)", "negative")]
    public void Invalid_arguments_fail_for_the_row(string sql, string reason) => AssertFailsForTheRow(sql, reason);
}
