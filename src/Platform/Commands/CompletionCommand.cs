using System.CommandLine.Completions;

namespace Platform.Commands;

/// <summary>`platform completion`: shell completion. The scripts ask the binary for candidates, so they follow the command declarations.</summary>
internal static class CompletionCommand
{
    /// <summary>The first argument of a script's request. The complete words follow, and last the word at the cursor after a '='.</summary>
    /// <remarks>The '=' is there because Windows PowerShell drops empty arguments.</remarks>
    public const string Request = "__complete";

    private static readonly Dictionary<string, string> Scripts = new(StringComparer.Ordinal)
    {
        ["bash"] = """
            _platform() {
                local IFS=$'\n'
                COMPREPLY=($("$1" __complete "${COMP_WORDS[@]:1:COMP_CWORD-1}" "=$2" 2>/dev/null))
            }
            complete -o default -F _platform platform
            """,
        ["zsh"] = """
            #compdef platform
            _platform() {
                local -a candidates
                candidates=(${(f)"$(platform __complete "${(@)words[2,CURRENT-1]}" "=$PREFIX" 2>/dev/null)"})
                if (( $#candidates )); then compadd -a candidates; else _files; fi
            }
            if [[ $funcstack[1] == _platform ]]; then _platform "$@"; else compdef _platform platform; fi
            """,
        ["fish"] = """
            function __platform_complete
                set -l words (commandline -opc)
                set -e words[1]
                set -l current (commandline -ct)
                set -l candidates (platform __complete $words "=$current" 2>/dev/null)
                if set -q candidates[1]
                    printf '%s\n' $candidates
                else
                    __fish_complete_path "$current"
                end
            end
            complete -c platform -f -a '(__platform_complete)'
            """,
        ["powershell"] = """
            Register-ArgumentCompleter -Native -CommandName platform -ScriptBlock {
                param($current, $ast, $cursor)
                $words = @($ast.CommandElements | Select-Object -Skip 1 | Where-Object { $_.Extent.EndOffset -lt $cursor } | ForEach-Object { "$_" })
                platform __complete @words "=$current" | ForEach-Object { [System.Management.Automation.CompletionResult]::new($_) }
            }
            """,
    };

    /// <summary>The verb.</summary>
    public static Command Create()
    {
        var shell = new Argument<string>("shell") { Description = "The shell: bash, zsh, fish or powershell." }.AcceptOnlyFromAmong([.. Scripts.Keys]);
        var command = new Command("completion", "Print the completion script for a shell.") { shell };
        command.SetAction(parsed => Console.WriteLine(Scripts[parsed.GetValue(shell)!]));
        return command;
    }

    /// <summary>Prints one candidate on each line. Without candidates, the shells complete file names.</summary>
    public static int Respond(string[] request)
    {
        if (request is not [.. var words, ['=', .. var prefix]])
            return ExitCodes.WrongUse;
        foreach (var candidate in Candidates(CommandLine.Create(), words, prefix))
            Console.WriteLine(candidate);
        return ExitCodes.Clean;
    }

    /// <summary>The commands, options or values that can follow <paramref name="words"/> and start with <paramref name="prefix"/>.</summary>
    public static IEnumerable<string> Candidates(RootCommand root, string[] words, string prefix)
    {
        Command command = root;
        foreach (var word in words)
            command = command.Subcommands.FirstOrDefault(child => child.Name == word) ?? command;
        // bash splits --option=value into three words.
        var previous = words.LastOrDefault(word => word != "=");
        var options = command.Options.Union(root.Options.Where(option => option.Recursive)).Where(option => !option.Hidden).ToList();
        var pending = options.Find(option => option.Arity.MinimumNumberOfValues > 0 && option.Aliases.Append(option.Name).Contains(previous));
        IEnumerable<string> candidates;
        if (pending is not null)
            candidates = ValuesOf(pending);
        else if (prefix.StartsWith('-'))
            candidates = options.Select(option => option.Name);
        else
            candidates = command.Subcommands.Where(child => !child.Hidden).Select(child => child.Name).Concat(command.Arguments.SelectMany(ValuesOf));
        return candidates.Where(candidate => candidate.StartsWith(prefix, StringComparison.Ordinal)).Order(StringComparer.Ordinal);
    }

    private static IEnumerable<string> ValuesOf(Symbol symbol) => symbol.GetCompletions(CompletionContext.Empty).Select(item => item.Label);
}
