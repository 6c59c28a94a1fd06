using System.Text.Json;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Platform.Hosting;

namespace Platform.Tests.Servers;

[Trait("Suite", "Slow")]
public sealed class LogOptionTests
{
    [Fact, Requires(Need.Unix)]
    public async Task A_broker_logs_json_at_the_level_of_its_option_and_its_loggers_stay_dynamic()
    {
        var port = Ports.Free();
        await using var server = new ServerProcess(
            ServerProcess.Broker(port) + " --override num.partition=3 --log-level error", "PLATFORM_LOG_FORMAT=json", "PLATFORM_LOG_LEVEL=TRACE");
        await server.UntilReadyAsync();
        var warning = Assert.Single(server.Errors.Lines, line => line.Contains("num.partition"));
        Assert.Equal("WARN", Field(warning, "level"));
        Assert.DoesNotContain(server.Errors.Lines, line => Field(line, "level") == "INFO");

        await using var alter = new ServerProcess($"configs alter --broker-logger 1 --set root=INFO -b 127.0.0.1:{port}");
        Assert.Equal(0, await alter.ExitCodeAsync());
        await Records.CreateTopicsAsync($"127.0.0.1:{port}", new Client.Admin.NewTopic("orders"));
        Assert.Equal(0, await server.TerminateAsync());

        Assert.Contains("INFO", server.Errors.Lines.Select(line => Field(line, "level")).ToList());
    }

    [Fact, Requires(Need.Unix)]
    public async Task All_components_of_dev_log_json_to_standard_error()
    {
        await using var server = new ServerProcess(ServerProcess.Dev() + " --log-format json", "PLATFORM_LOG_LEVEL=debug");
        await server.UntilReadyAsync();
        // The HTTP APIs log each new client version at INFO.
        using var http = new HttpClient { DefaultRequestHeaders = { { "Confluent-Client-Version", "python/2.6" } } };
        await http.GetStringAsync($"{server.AddressOf("registry")}/subjects");
        Assert.Equal(0, await server.TerminateAsync());

        var loggers = server.Errors.Lines.Select(line => Field(line, "logger")).ToList();
        Assert.Contains(loggers, logger => logger.StartsWith("Platform.Broker", StringComparison.Ordinal));
        Assert.Contains(loggers, logger => logger.StartsWith("Platform.Api", StringComparison.Ordinal));
        Assert.StartsWith("kafka ", server.Output.Lines.First());
        Assert.Equal("ready", server.Output.Lines.Last());
    }

    [Theory]
    [InlineData("dev")]
    [InlineData("broker")]
    [InlineData("api")]
    [InlineData("dashboard")]
    [InlineData("connect")]
    [InlineData("sql-server")]
    public async Task Every_server_rejects_an_unknown_level(string command)
    {
        await using var server = new ServerProcess($"{command} --log-level loud");

        Assert.Equal(2, await server.ExitCodeAsync());
        Assert.Equal(["error: --log-level: 'loud' is not a log level. Use one of TRACE, DEBUG, INFO, WARN, ERROR, FATAL"], server.Errors.Lines);
    }

    [Fact]
    public async Task An_unknown_format_is_rejected_with_the_name_of_its_variable()
    {
        await using var server = new ServerProcess("broker", "PLATFORM_LOG_FORMAT=xml");

        Assert.Equal(2, await server.ExitCodeAsync());
        Assert.Equal(["error: PLATFORM_LOG_FORMAT: 'xml' is not a log format. Use text or json"], server.Errors.Lines);
    }

    [Fact]
    public async Task The_reason_of_a_failed_start_is_json_too()
    {
        await using var server = new ServerProcess("broker absent.properties --log-format json");

        Assert.Equal(2, await server.ExitCodeAsync());
        Assert.Equal("ERROR", Field(Assert.Single(server.Errors.Lines), "level"));
    }

    [Fact]
    public void Text_from_a_client_stays_inside_its_json_field()
    {
        const string Message = "client 'a\"}\r\n{\"level\":\"FATAL\" \u001b[2J'";
        using var output = new StringWriter();

        new JsonLogFormatter().Write(new LogEntry<string>(LogLevel.Warning, "Network", 7, Message, new IOException("a\nb"), (text, _) => text), null, output);

        var line = output.ToString().TrimEnd();
        Assert.DoesNotContain(line, char.IsControl);
        Assert.Equal((Message, "System.IO.IOException: a\nb"), (Field(line, "message"), Field(line, "exception")));
    }

    private static string Field(string line, string name) => JsonElement.Parse(line).GetProperty(name).GetString()!;
}
