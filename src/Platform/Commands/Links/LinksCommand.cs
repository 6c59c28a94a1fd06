using Platform.Connectors.Links;
using Platform.Hosting;
using Platform.Operations.Copying;

namespace Platform.Commands.Links;

/// <summary>`platform links`: cluster links, which copy another cluster into this one with its offsets.</summary>
internal static class LinksCommand
{
    public static readonly Argument<string> Name = new("link") { Description = "Name of the link." };

    public static readonly Option<string[]> Topic = new("--topic")
    {
        Description = "Topic, with * and ? as wildcards; may be repeated. Default: all topics.",
    };

    private static readonly Option<bool> Force = new("--force")
    {
        Description = "Delete the link although it has mirror topics, which stay read-only.",
    };

    public static Command Create() => new("links", "Copy another cluster with its offsets, and switch over.")
    {
        CreateLinkCommand.Create(),
        ClientCommand.ForAdmin("list", "List the links with their mirror topics and lag.", ListAsync),
        ClientCommand.ForAdmin("describe", "Show the state and lag of each mirror topic.", DescribeAsync, Name, Topic),
        ClientCommand.ForAdmin("pause", "Pause the copy of mirror topics.", PauseAsync, Name, Topic),
        ClientCommand.ForAdmin(
            "resume", "Resume paused mirror topics, and retry failed ones.", ResumeAsync, Name, Topic),
        CutoverCommands.CreatePromote(),
        CutoverCommands.CreateFailover(),
        ClientCommand.ForAdmin(
            "delete", "Delete a link. Its topics stay.", DeleteAsync, Name, Force, Connection.ConnectUrl),
    };

    /// <summary>The link of the command line, with only the mirror topics that --topic selects.</summary>
    /// <exception cref="CommandException">The link does not exist, or a pattern matches none of its topics.</exception>
    public static async Task<LinkStatus> FindAsync(
        AdminClient admin, ParseResult parsed, CancellationToken cancellation)
    {
        var name = parsed.GetValue(Name)!;
        var link = (await new LinkAdmin(admin).ListAsync(cancellation)).Find(link => link.Name == name)
            ?? throw new CommandException(
                $"the link {name} does not exist or has not started yet; see 'platform links list' "
                + $"and 'platform connectors describe {name}'");
        if (parsed.GetValue(Topic) is not { Length: > 0 } patterns)
            return link;
        if (patterns.FirstOrDefault(
            pattern => !link.Mirrors.Any(one => LinkSettings.Matches(pattern, one.Topic.Name))) is { } unused)
            throw new CommandException($"the link {name} has no mirror topic {unused}");
        return link with
        {
            Mirrors =
                [.. link.Mirrors.Where(one => patterns.Any(pattern => LinkSettings.Matches(pattern, one.Topic.Name)))],
        };
    }

    private static async Task ListAsync(
        AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var rows = (await new LinkAdmin(admin).ListAsync(cancellation)).ConvertAll(link =>
        {
            var running = link.ReadOnlyMirrors();
            return new
            {
                Link = link.Name,
                MirrorTopics = running.Count,
                StoppedTopics = link.Mirrors.Count - running.Count,
                Lag = running.Exists(mirror => mirror.Lag is null) ? null : running.Sum(mirror => mirror.Lag),
                Problems = link.Problems.Count + running.Count(mirror => mirror.Problem is not null),
            };
        });
        output.Rows(rows, ("LINK", row => row.Link), ("MIRROR TOPICS", row => row.MirrorTopics),
            ("STOPPED", row => row.StoppedTopics), ("LAG", row => row.Lag), ("PROBLEMS", row => row.Problems));
    }

    private static async Task DescribeAsync(
        AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation) =>
        LinkOutput.Print(await FindAsync(admin, parsed, cancellation), output);

    private static async Task PauseAsync(
        AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var mirrors = (await FindAsync(admin, parsed, cancellation)).ReadOnlyMirrors();
        await new LinkAdmin(admin).RequestAsync(mirrors, MirrorTopic.PauseRequest, cancellation);
        LinkOutput.Done(output, "paused", mirrors);
    }

    private static async Task ResumeAsync(
        AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var mirrors = (await FindAsync(admin, parsed, cancellation)).ReadOnlyMirrors();
        await new LinkAdmin(admin).ResumeAsync(mirrors, cancellation);
        LinkOutput.Done(output, "resumed", mirrors);
    }

    private static async Task DeleteAsync(
        AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var name = parsed.GetValue(Name)!;
        var links = new LinkAdmin(admin);
        var link = (await links.ListAsync(cancellation)).Find(link => link.Name == name);
        if (link is not null && link.ReadOnlyMirrors() is { Count: > 0 } mirrors && !parsed.GetValue(Force))
        {
            throw new CommandException(
                $"the link has {Output.Count(mirrors.Count, "mirror topic")}, which would stay read-only. "
                + $"Promote them or fail them over first, or add {Force.Name}");
        }
        using var connect = new Connection(parsed).OpenConnect();
        var isLink = (await LinkConnector.ListAsync(connect, cancellation)).ContainsKey(name);
        if (!isLink && link is null)
            throw new CommandException($"the link {name} does not exist; see 'platform links list'");
        if (isLink)
            await connect.DeleteAsync(name, cancellation);
        await links.ForgetAsync(link ?? new(name, [], []), cancellation);
        output.Done($"deleted link {name}", new { Link = name, Action = "deleted" });
    }
}
