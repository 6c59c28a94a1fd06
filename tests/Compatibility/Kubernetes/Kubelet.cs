using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Platform.Compatibility.Containers;

namespace Platform.Compatibility.Kubernetes;

/// <summary>
/// Replaces the scheduler, the kubelet, cluster DNS and node ports. Kubernetes' own controllers decide which pods exist,
/// and in which order they are replaced.
/// </summary>
public sealed class Kubelet : IAsyncDisposable
{
    private const int Zones = 3;
    private static readonly TimeSpan SyncInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(10);

    private readonly ControlPlane _cluster;
    private readonly ConcurrentDictionary<string, Pod> _pods = [];
    private readonly Dictionary<string, (bool IsReady, string Phase)> _reported = [];
    private string _nodePortRules = "";
    private readonly PeriodicTimer _timer = new(SyncInterval);
    private readonly Task _loop;

    /// <summary>Starts to run the pods of the default namespace.</summary>
    public Kubelet(ControlPlane cluster)
    {
        _cluster = cluster;
        _loop = Task.Run(RunAsync);
    }

    /// <summary>The names of all pods that were started, in order.</summary>
    public ConcurrentQueue<string> Started { get; } = [];

    /// <summary>The current pod of a name.</summary>
    public Pod this[string name] => _pods.Values.Single(pod => pod.Name == name);

    private string Logs =>
        string.Join('\n', _pods.Values.Select(pod => $"--- {pod.Name}, ready: {pod.IsReady}\n{pod.Log[^Math.Min(pod.Log.Length, 2000)..]}"));

    /// <summary>Waits until all pods of all StatefulSets are up to date and ready, and all Jobs are complete.</summary>
    public async Task UntilRolledOutAsync()
    {
        var elapsed = Stopwatch.StartNew();
        using var poll = new PeriodicTimer(SyncInterval);
        while (!await IsRolledOutAsync())
        {
            if (_loop.IsCompleted)
                await _loop;
            if (elapsed.Elapsed > WaitTimeout)
                Assert.Fail($"the rollout did not finish:\n{Logs}");
            await poll.WaitForNextTickAsync();
        }
    }

    /// <summary>Runs a script that waits for pods. A failure includes their logs.</summary>
    public async Task<string> ShellAsync(string script)
    {
        var shell = _cluster.Host.ShellAsync(script, limit: WaitTimeout);
        await await Task.WhenAny(_loop, Task.WhenAny(shell));
        Assert.True(shell.IsCompletedSuccessfully, $"{shell.Exception?.InnerException?.Message}\n{Logs}");
        return await shell;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _timer.Dispose();
        await _loop;
    }

    private async Task<bool> IsRolledOutAsync()
    {
        var sets = await ListAsync("/apis/apps/v1/namespaces/default/statefulsets");
        var jobs = await ListAsync("/apis/batch/v1/namespaces/default/jobs");
        return jobs.TrueForAll(job => (int?)job["status"]!["succeeded"] == 1) && sets.TrueForAll(set =>
        {
            var (status, replicas) = (set["status"]!, (int)set["spec"]!["replicas"]!);
            return (int?)status["observedGeneration"] == (int)set["metadata"]!["generation"]!
                && (int?)status["updatedReplicas"] == replicas && (int?)status["readyReplicas"] == replicas;
        });
    }

    private async Task<List<JsonNode>> ListAsync(string path) => [.. Pod.Items((await _cluster.RequestAsync("GET", path))["items"])];

    private async Task RunAsync()
    {
        for (var zone = 0; zone < Zones; zone++)
        {
            var labels = new Dictionary<string, string> { ["topology.kubernetes.io/zone"] = $"zone-{zone}" };
            await _cluster.RequestAsync("POST", "/api/v1/nodes", new { metadata = new { name = $"node-{zone}", labels } });
        }
        while (await _timer.WaitForNextTickAsync())
        {
            foreach (var spec in await ListAsync(ControlPlane.PathOf("pods")))
                await SyncAsync(spec);
            await PublishServicesAsync();
        }
    }

    private async Task SyncAsync(JsonNode spec)
    {
        var metadata = spec["metadata"]!;
        var (uid, path) = ($"{metadata["uid"]}", ControlPlane.PathOf($"pods/{metadata["name"]}"));
        // The API server deletes a finished pod without the kubelet.
        if ($"{spec["status"]!["phase"]}" is "Succeeded" or "Failed")
            return;
        if (spec["spec"]!["nodeName"] is null)
        {
            var index = int.Parse((string?)metadata["labels"]!["apps.kubernetes.io/pod-index"] ?? "0");
            var binding = new { metadata = new { name = $"{metadata["name"]}" }, target = new { kind = "Node", name = $"node-{index % Zones}" } };
            await _cluster.RequestAsync("POST", $"{path}/binding", binding);
            return;
        }
        if (!_pods.TryGetValue(uid, out var pod))
        {
            pod = _pods[uid] = await Pod.CreateAsync(_cluster, spec);
            Started.Enqueue(pod.Name);
            await WriteFileAsync($"{pod.Name}.pid", $"{pod.Container.ProcessId}");
        }
        // As in Kubernetes, a new pod starts before DNS has its name.
        if (metadata["deletionTimestamp"] is null)
        {
            await pod.SyncAsync();
        }
        else if (await pod.TerminateAsync())
        {
            Assert.True(pod.IsJob || pod.HasSucceeded, $"{pod.Name} did not shut down cleanly:\n{pod.Log}");
            if (pod.IsJob)
                await ReportAsync(uid, path, pod, pod.HasSucceeded ? "Succeeded" : "Failed");
            _pods.TryRemove(uid, out _);
            await _cluster.Network.RemoveAsync(pod.Container);
            await _cluster.RequestAsync("DELETE", $"{path}?gracePeriodSeconds=0");
            return;
        }
        await ReportAsync(uid, path, pod, pod.Phase);
    }

    private Task WriteFileAsync(string name, string text) =>
        File.WriteAllTextAsync(Path.Combine(_cluster.KubeletFiles, name), text);

    private async Task ReportAsync(string uid, string path, Pod pod, string phase)
    {
        var state = (pod.IsReady, phase);
        if (_reported.TryGetValue(uid, out var reported) && reported == state)
            return;
        _reported[uid] = state;
        await WriteFileAsync($"{pod.Name}.log", $"{pod.Log}\n");
        var ready = new { type = "Ready", status = state.IsReady ? "True" : "False", lastTransitionTime = $"{DateTime.UtcNow:s}Z" };
        var status = new { phase, conditions = new[] { ready } };
        await _cluster.RequestAsync("PATCH", $"{path}/status", new { status });
    }

    // A Service's name resolves directly to its pods, so its ports must equal their target ports.
    private async Task PublishServicesAsync()
    {
        var names = new List<(string, Container)> { ("node.example", _cluster.Host) };
        var rules = "";
        foreach (var service in await ListAsync(ControlPlane.PathOf("services")))
        {
            var (spec, name) = (service["spec"]!, $"{service["metadata"]!["name"]}.default.svc.cluster.local");
            var pods = _pods.Values.Where(pod => pod.Matches(spec["selector"]) && (pod.IsReady || (bool?)spec["publishNotReadyAddresses"] == true));
            var isHeadless = $"{spec["clusterIP"]}" == "None";
            names.AddRange(pods.Select(pod => (isHeadless ? pod.HostName : name, pod.Container)));
            foreach (var port in Pod.Items(spec["ports"]))
            {
                if ((int?)port["nodePort"] is { } nodePort && pods.FirstOrDefault() is { } target)
                    rules += $"ip daddr {_cluster.Host.Address} tcp dport {nodePort} dnat to {target.Container.Address}:{port["targetPort"]};";
            }
        }
        _cluster.Network.SetNames(names);
        await ForwardNodePortsAsync(rules);
    }

    // Address translation, as in kube-proxy: a port without a running broker refuses connections, which a forwarding process would accept.
    private async Task ForwardNodePortsAsync(string rules)
    {
        if (rules == _nodePortRules)
            return;
        _nodePortRules = rules;
        await _cluster.Host.ShellAsync("nft -f -", $$"""
            add table ip nodeports
            delete table ip nodeports
            table ip nodeports { chain output { type nat hook output priority -100; {{rules}} }; }
            """);
    }
}
