using System.Text;
using Platform.Connect.Herding;
using Platform.Connect.Rest;
using Platform.Operations;

namespace Platform.Commands.Connectors;

/// <summary>`platform connectors`: the connectors of a Kafka Connect cluster.</summary>
internal static class ConnectorsCommand
{
    public static readonly Argument<string> Name = new("connector") { Description = "Name of the connector." };

    private static readonly Argument<string?> OptionalName = new("connector")
    {
        Description = "Name of the connector. Default: the name in --file.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<string?> File = new("--file", "-f") { Description = "JSON or properties file with the connector's configs." };
    private static readonly Option<string[]> Set = new("--set", "-s") { Description = "Config to set, as key=value; may be repeated." };
    private static readonly Option<string[]> Delete = new("--delete", "-d") { Description = "Config to remove; may be repeated." };
    private static readonly Option<bool> DryRun = new("--dry-run") { Description = "Only validate the configs." };
    private static readonly Option<bool> OnlyFailed = new("--only-failed") { Description = "Restart only what has failed." };
    private static readonly Option<int?> TaskId = new("--task") { Description = "Restart only this task." };
    private static readonly Option<bool> All = new("--all") { Description = "Include converters, transformations and predicates." };
    private static readonly Option<string?> OffsetFile = new("--file", "-f") { Description = "Set the offsets in this file, as offsets --json prints them." };

    public static Command Create() => new("connectors", "List, create, change and control Kafka Connect connectors.")
    {
        ClientCommand.ForConnect("list", "List the connectors with their states.", ListAsync),
        ClientCommand.ForConnect("describe", "Show a connector's tasks, failures, throughput, consumer lag and configs, without secrets.",
            ConnectorReport.PrintAsync, Name, Connection.BootstrapServer),
        ClientCommand.ForConnect("create", "Create a connector.", CreateAsync, OptionalName, File, Set, DryRun),
        ClientCommand.ForConnect("alter", "Change configs of a connector. --file replaces all of them.", AlterAsync, Name, File, Set, Delete, DryRun),
        ClientCommand.ForConnect("delete", "Delete a connector. Its offsets stay.", DeleteAsync, Name),
        TargetCommand("pause", "Pause a connector.", TargetState.Paused, "paused"),
        TargetCommand("stop", "Stop a connector and remove its tasks.", TargetState.Stopped, "stopped"),
        TargetCommand("resume", "Resume a paused or stopped connector.", TargetState.Started, "resumed"),
        ClientCommand.ForConnect("restart", "Restart a connector and its tasks.", RestartAsync, Name, OnlyFailed, TaskId),
        SnapshotCommand.Create(),
        ClientCommand.ForConnect("offsets", "Show the offsets of a connector.", ShowOffsetsAsync, Name),
        ClientCommand.ForConnect("reset-offsets", "Reset all offsets of a stopped connector, or set some.", ResetOffsetsAsync, Name, OffsetFile),
        ClientCommand.ForConnect("plugins", "List the installed connector classes.", ListPluginsAsync, All),
    };

    private static Command TargetCommand(string verb, string description, TargetState target, string done) =>
        ClientCommand.ForConnect(verb, description, async (connect, parsed, output, cancellation) =>
        {
            await connect.SetTargetAsync(parsed.GetValue(Name)!, target, cancellation);
            Done(output, done, parsed.GetValue(Name)!);
        }, Name);

    private static void Done(Output output, string action, string name) => output.Done($"{action} connector {name}", new { Connector = name, Action = action });

    private static async Task ListAsync(ConnectClient connect, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var rows = from connector in (await connect.ListAsync(cancellation)).OrderBy(connector => connector.Key, StringComparer.Ordinal)
                   let status = connector.Value.Status
                   where status is not null
                   select new
                   {
                       Connector = connector.Key,
                       status.Type,
                       State = ConnectClient.OverallState(status),
                       RunningTasks = status.Tasks.Count(task => task.State == "RUNNING"),
                       Tasks = status.Tasks.Count,
                       Class = connector.Value.Info?.Config.GetValueOrDefault("connector.class"),
                       HasWarning = status.Tasks.Any(task => task.Warning is not null),
                   };
        output.Rows(rows.ToList(), ("CONNECTOR", row => row.Connector), ("TYPE", row => row.Type), ("STATE", row => row.State),
            ("RUNNING TASKS", row => $"{row.RunningTasks}/{row.Tasks}"), ("CLASS", row => row.Class));
        foreach (var name in rows.Where(row => row.HasWarning && !output.IsJson).Select(row => row.Connector))
        {
            Output.Warning(
                $"{name} reports a problem; 'platform connectors describe {ShellWord.Quote(name)}' shows it");
        }
    }

    private static async Task CreateAsync(ConnectClient connect, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var fromFile = parsed.GetValue(File) is { } path ? ConnectorFile.Read(path) : null;
        var name = parsed.GetValue(OptionalName) ?? fromFile?.Name;
        if (string.IsNullOrEmpty(name))
            throw new CommandException("specify the name of the connector");
        var config = Edit(fromFile?.Config ?? new Dictionary<string, string>(), name, parsed);
        if (!await ValidateAsync(connect, config, parsed, output, cancellation))
            return;
        await connect.CreateAsync(new ConnectorDefinition(name, config, fromFile?.InitialState), cancellation);
        Done(output, "created", name);
    }

    private static async Task AlterAsync(ConnectClient connect, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        if (!parsed.Has(File) && !parsed.Has(Set) && !parsed.Has(Delete))
            throw new CommandException($"specify {Set.Name}, {Delete.Name} or {File.Name}");
        var name = parsed.GetValue(Name)!;
        var stored = (await connect.GetConnectorAsync(name, cancellation)).Config;
        var edited = Edit(parsed.GetValue(File) is { } path ? ConnectorFile.Read(path).Config : stored, name, parsed);
        foreach (var key in parsed.GetValue(Delete) ?? [])
        {
            if (!edited.Remove(key))
                throw new CommandException($"connector {name} has no config {key}");
        }
        var config = (await connect.GetMaskAsync(stored, cancellation)).Restore(edited, stored);
        if (!await ValidateAsync(connect, config, parsed, output, cancellation))
            return;
        await connect.PutAsync(name, config, cancellation);
        Done(output, "altered", name);
    }

    private static Dictionary<string, string> Edit(IReadOnlyDictionary<string, string> config, string name, ParseResult parsed)
    {
        var edited = new Dictionary<string, string>(config, StringComparer.Ordinal) { ["name"] = name };
        foreach (var (key, value) in KeyValues.ParseAll(parsed.GetValue(Set)))
            edited[key] = value;
        return edited;
    }

    /// <summary>Prints the worker's warnings about the configs, and fails with its errors.</summary>
    public static async Task RequireValidAsync(
        ConnectClient connect, IReadOnlyDictionary<string, string> config, string noun, CancellationToken cancellation)
    {
        var result = await connect.ValidateAsync(config, cancellation);
        foreach (var warning in result.Warnings ?? [])
            Output.Warning(warning);
        var errors = result.Configs.SelectMany(
            entry => entry.Value.Errors, (entry, error) => $"\n  {entry.Value.Name}: {error}").ToList();
        if (errors.Count > 0)
            throw new CommandException($"the {noun}'s configs are invalid:{string.Concat(errors)}");
    }

    /// <summary>Returns whether the command is to continue.</summary>
    private static async Task<bool> ValidateAsync(
        ConnectClient connect, IReadOnlyDictionary<string, string> config, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        await RequireValidAsync(connect, config, "connector", cancellation);
        if (parsed.GetValue(DryRun))
            Done(output, "validated", config["name"]);
        return !parsed.GetValue(DryRun);
    }

    private static async Task DeleteAsync(ConnectClient connect, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        await connect.DeleteAsync(parsed.GetValue(Name)!, cancellation);
        Done(output, "deleted", parsed.GetValue(Name)!);
    }

    private static async Task RestartAsync(ConnectClient connect, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        parsed.AllowOneOf(OnlyFailed, TaskId);
        var name = parsed.GetValue(Name)!;
        if (parsed.GetValue(TaskId) is { } task)
            await connect.RestartTaskAsync(name, task, cancellation);
        else
            await connect.RestartAsync(name, parsed.GetValue(OnlyFailed), cancellation);
        Done(output, "restarted", name);
    }

    private static async Task ShowOffsetsAsync(ConnectClient connect, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var offsets = await connect.GetOffsetsAsync(parsed.GetValue(Name)!, cancellation);
        if (output.IsJson)
            Output.Json(offsets);
        else
            output.Rows(offsets.Offsets, ("PARTITION", row => row.Partition.GetRawText()), ("OFFSET", row => row.Offset?.GetRawText()));
    }

    private static async Task ResetOffsetsAsync(ConnectClient connect, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var text = parsed.GetValue(OffsetFile) is { } path ? await System.IO.File.ReadAllTextAsync(path, cancellation) : null;
        var name = parsed.GetValue(Name)!;
        try
        {
            var result = await connect.AlterOffsetsAsync(name, text is null ? null : Encoding.UTF8.GetBytes(text), cancellation);
            output.Done(result.Message, result);
        }
        catch (ConnectRequestException error) when (error.Status == 400)
        {
            // The worker's message suggests a REST call.
            var connector = (await connect.ListAsync(cancellation)).GetValueOrDefault(name);
            if (connector?.Status?.Connector.State is "RUNNING" or "PAUSED" or "FAILED")
            {
                throw new CommandException("the connector must be in the STOPPED state; "
                    + $"run 'platform connectors stop {ShellWord.Quote(name)}' first");
            }
            throw;
        }
    }

    private static async Task ListPluginsAsync(ConnectClient connect, ParseResult parsed, Output output, CancellationToken cancellation) => output.Rows(
        await connect.ListPluginsAsync(connectorsOnly: !parsed.GetValue(All), cancellation),
        ("CLASS", row => row.Class), ("TYPE", row => row.Type), ("VERSION", row => row.Version));
}
