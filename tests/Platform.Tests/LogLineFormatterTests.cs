using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Platform.Hosting;

namespace Platform.Tests;

/// <summary>Lines of the log.</summary>
public sealed class LogLineFormatterTests
{
    [Fact, Against(Attempt.NameWithLineEnds)]
    public void A_name_that_a_client_made_up_stays_within_its_line()
    {
        using var line = new StringWriter();
        var entry = new LogEntry<string>(LogLevel.Warning, "Network", 7, "client 'a\r\nfail: forged \u001b[2J'", null, static (text, _) => text);

        new LogLineFormatter().Write(entry, null, line);

        Assert.EndsWith(" warn: Network[7] client 'a fail: forged \\x1b[2J'" + Environment.NewLine, line.ToString());
        Assert.Single(line.ToString().TrimEnd().Split('\n'));
    }
}
