namespace Platform.Compatibility.Kubernetes;

/// <summary>Runs the code blocks of one section of the Kubernetes runbook unchanged.</summary>
internal sealed class RunbookSection
{
    private const string Page = "kubernetes-runbook.md";

    private readonly Kubelet _kubelet;
    private readonly string[] _blocks;
    private readonly HashSet<int> _stepsRun = [];

    /// <param name="kubelet">The cluster.</param>
    /// <param name="heading">The section's heading.</param>
    public RunbookSection(Kubelet kubelet, string heading)
    {
        _kubelet = kubelet;
        var section = Manual.Read(Page).Split("\n## ").Single(text => text.StartsWith($"{heading}\n"));
        _blocks = [.. Manual.Blocks(Page, "bash").Where(block => section.Contains($"```bash\n{block}```"))];
    }

    /// <summary>The page's first block, which defines the shell functions.</summary>
    public static string Functions => $"CHART={ControlPlane.Chart}\n{Manual.Blocks(Page, "bash")[0]}\n";

    /// <summary>The steps that have not run.</summary>
    public IEnumerable<int> Remaining => Enumerable.Range(1, _blocks.Length).Except(_stepsRun);

    /// <summary>Runs a step, and returns its output.</summary>
    /// <param name="step">The position of the block in the section, from 1.</param>
    /// <param name="variables">The variables that the reader sets, as NAME=VALUE.</param>
    public Task<string> RunAsync(int step, string variables = "")
    {
        _stepsRun.Add(step);
        return _kubelet.ShellAsync($"set -u\n{Functions}{variables}\n{_blocks[step - 1]}");
    }
}
