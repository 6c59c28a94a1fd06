using System.Data.Common;
using System.Runtime.InteropServices;
using MySqlConnector;

namespace Platform.Connectors.Databases;

/// <summary>Reads MySQL's values without losing digits, zero dates or times beyond a day.</summary>
internal static class MySqlValues
{
    private const uint KeepAliveSeconds = 30;

    /// <summary>Prepares a session. A source stops reading while its queue is full, and the server must not close the connection meanwhile.</summary>
    public const string SessionSettings = "SET time_zone = '+00:00', net_write_timeout = 86400";

    /// <summary>The TLS modes under the names of MySQL's and MariaDB's Java drivers.</summary>
    public static readonly IReadOnlyDictionary<string, MySqlSslMode> SslModes = new Dictionary<string, MySqlSslMode>(StringComparer.OrdinalIgnoreCase)
    {
        ["disabled"] = MySqlSslMode.None,
        ["preferred"] = MySqlSslMode.Preferred,
        ["required"] = MySqlSslMode.Required,
        ["verify_ca"] = MySqlSslMode.VerifyCA,
        ["verify_identity"] = MySqlSslMode.VerifyFull,
        ["disable"] = MySqlSslMode.None,
        ["trust"] = MySqlSslMode.Required,
        ["verify-ca"] = MySqlSslMode.VerifyCA,
        ["verify-full"] = MySqlSslMode.VerifyFull,
    };

    /// <summary>Adds the connection settings that <see cref="Read"/> relies on.</summary>
    public static MySqlConnectionStringBuilder WithDefaults(this MySqlConnectionStringBuilder builder)
    {
        builder.Pooling = false;
        builder.Keepalive = KeepAliveSeconds;
        builder.AllowZeroDateTime = true;
        builder.TreatTinyAsBoolean = false;
        builder.GuidFormat = MySqlGuidFormat.None;
        return builder;
    }

    public static Value[] ReadRow(DbDataReader result)
    {
        var row = new Value[result.FieldCount];
        for (var index = 0; index < row.Length; index++)
            row[index] = Read(result, index);
        return row;
    }

    /// <summary>Returns integers, floating-point numbers and binary data as such, and all other values as the server's text.</summary>
    public static Value Read(DbDataReader row, int column)
    {
        if (row.IsDBNull(column))
            return Value.Null;
        if (row.GetFieldType(column) == typeof(decimal))
            return ((MySqlDataReader)row).GetMySqlDecimal(column).ToString();
        return row.GetValue(column) switch
        {
            string text => text,
            byte[] bytes => bytes,
            float number => number,
            double number => number,
            ulong number => Value.FromUInt64(number),
            TimeSpan time => SqlTime.Time(time.Ticks / TimeSpan.TicksPerMicrosecond),
            MySqlDateTime time => DateTimeText(time.Year, time.Month, time.Day,
                (((((time.Hour * 60L) + time.Minute) * 60) + time.Second) * SqlTime.MicrosPerSecond) + time.Microsecond),
            ReadOnlyMemory<float> vector => MemoryMarshal.AsBytes(vector.Span).ToArray(),
            Guid id => id.ToString(),
            var number => Convert.ToInt64(number, CultureInfo.InvariantCulture),
        };
    }

    /// <summary>Prints a date and time. A date with a zero month or day is null, as in Debezium.</summary>
    public static Value DateTimeText(int year, int month, int day, long microsOfDay) => month == 0 || day == 0
        ? Value.Null
        : string.Create(CultureInfo.InvariantCulture, $"{year:D4}-{month:D2}-{day:D2} {SqlTime.Time(microsOfDay)}");
}
