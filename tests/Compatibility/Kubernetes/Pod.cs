using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Platform.Compatibility.Containers;

namespace Platform.Compatibility.Kubernetes;

/// <summary>Runs a pod spec as processes, with its arguments, environment, volumes, user and probes.</summary>
public sealed partial class Pod
{
    // Connect and SQL exit until the brokers run and their user exists.
    private const int MaxRestarts = 20;

    // test.sh sets this variable to save CPU time in every process of the tests.
    private const string JitThreshold = "DOTNET_TC_CallCountThreshold";

    private readonly ControlPlane _cluster;
    private readonly JsonNode _pod;
    private readonly List<string[]> _commands = [];
    private readonly List<TestProcess> _processes = [];
    private readonly StringBuilder _earlierLogs = new();
    private DateTime? _killAt;
    private DateTime _nextSync;

    private Pod(ControlPlane cluster, JsonNode pod) => (_cluster, _pod) = (cluster, pod);

    /// <summary>The pod's name.</summary>
    public string Name => $"{_pod["metadata"]!["name"]}";

    /// <summary>The pod's namespaces, as for <c>kubectl exec</c>.</summary>
    public Container Container { get; private set; } = null!;

    /// <summary>The result of the last readiness probe.</summary>
    public bool IsReady { get; private set; }

    /// <summary>True if the pod's processes run to completion.</summary>
    public bool IsJob => $"{Spec["restartPolicy"]}" != "Always";

    /// <summary>The phase of a pod whose processes have started.</summary>
    public string Phase
    {
        get
        {
            if (!IsJob || _processes.Exists(process => process.ExitCode is null))
                return "Running";
            if (HasSucceeded)
                return "Succeeded";
            return RestartsOnFailure ? "Running" : "Failed";
        }
    }

    /// <summary>How often a process was restarted.</summary>
    public int Restarts { get; private set; }

    /// <summary>True when every process has exited with 0.</summary>
    public bool HasSucceeded => _processes.TrueForAll(process => process.ExitCode == 0);

    /// <summary>The output of all processes.</summary>
    public string Log => _earlierLogs + string.Join('\n', _processes.Select(process => process.Log));

    /// <summary>The name under which a headless Service publishes the pod.</summary>
    public string HostName => $"{Name}.{Spec["subdomain"]}.default.svc.cluster.local";

    private bool RestartsOnFailure => $"{Spec["restartPolicy"]}" != "Never";

    private JsonNode Spec => _pod["spec"]!;

    private IEnumerable<JsonNode> Containers => Items(Spec["containers"]);

    /// <summary>The elements of an array that may be absent.</summary>
    public static IEnumerable<JsonNode> Items(JsonNode? array) => array?.AsArray().OfType<JsonNode>() ?? [];

    /// <summary>Creates the namespaces and the volumes; no process runs yet.</summary>
    public static async Task<Pod> CreateAsync(ControlPlane cluster, JsonNode spec)
    {
        var pod = new Pod(cluster, spec);
        await pod.MountAsync();
        foreach (var container in pod.Containers)
            pod._commands.Add(await pod.CommandAsync(container));
        return pod;
    }

    /// <summary>True if a Service's selector matches the pod.</summary>
    public bool Matches(JsonNode? selector) => selector is not null && selector.AsObject().All(label => Label(label.Key) == $"{label.Value}");

    /// <summary>Starts the processes, restarts those that failed, and runs the readiness probe.</summary>
    public async Task SyncAsync()
    {
        if (DateTime.UtcNow < _nextSync)
            return;
        _nextSync = DateTime.UtcNow.AddSeconds((int?)Containers.First()["readinessProbe"]?["periodSeconds"] ?? 1);
        if (_processes.Count == 0)
            _processes.AddRange(_commands.Select(Container.Start));
        for (var index = 0; index < _processes.Count; index++)
        {
            if (_processes[index].ExitCode is not { } code || (code == 0 && IsJob) || !RestartsOnFailure)
                continue;
            _earlierLogs.AppendLine(_processes[index].Log);
            _processes[index] = Container.Start(_commands[index]);
            Restarts++;
            Assert.True(IsJob || Restarts <= MaxRestarts, $"{Name} keeps failing:\n{Log}");
        }
        IsReady = await ProbeAsync("readinessProbe");
        if (IsReady)
            Assert.True(await ProbeAsync("livenessProbe"), $"{Name} is ready, but fails its liveness probe");
    }

    /// <summary>Sends SIGTERM on the first call, and returns true once the processes have exited.</summary>
    public async Task<bool> TerminateAsync()
    {
        IsReady = false;
        if (_killAt is null)
        {
            _killAt = DateTime.UtcNow.AddSeconds((int)Spec["terminationGracePeriodSeconds"]!);
            foreach (var process in _processes.Where(process => process.ExitCode is null))
                process.Send(Signal.Terminate);
        }
        Assert.True(DateTime.UtcNow < _killAt, $"{Name} did not stop within its grace period");
        return _processes.TrueForAll(process => process.ExitCode is not null);
    }

    private string Label(string name) => $"{_pod["metadata"]!["labels"]![name]}";

    private async Task<bool> ProbeAsync(string kind)
    {
        foreach (var container in Containers.Where(container => container[kind] is not null))
        {
            var request = container[kind]!["httpGet"]!;
            var port = Items(container["ports"]).Single(port => $"{port["name"]}" == $"{request["port"]}")["containerPort"];
            var url = $"{request["scheme"]}://{Container.Address}:{port}{request["path"]}";
            // Like the kubelet, this does not verify the certificate.
            var status = await _cluster.Host.ShellAsync($"curl -sk -m {container[kind]!["timeoutSeconds"]} -o /dev/null -w '%{{http_code}}' {url} || true");
            if (status != "200")
                return false;
        }
        return true;
    }

    private async Task MountAsync()
    {
        var directories = new Dictionary<string, string>();
        foreach (var volume in Items(Spec["volumes"]))
            directories[$"{volume["name"]}"] = await CreateVolumeAsync(volume);
        var mounts =
            from mount in Containers.SelectMany(container => Items(container["volumeMounts"]))
            select $"{directories[$"{mount["name"]}"]}:{mount["mountPath"]}{((bool?)mount["readOnly"] == true ? ":ro" : "")}";
        Container = await _cluster.Network.AddAsync(Name, [.. mounts.Distinct()]);
        Assert.All(Containers, container => Assert.True((bool)container["securityContext"]!["readOnlyRootFilesystem"]!));
        await Container.ShellAsync("mount -o remount,bind,ro /");
    }

    // A claim outlives its pod. All other volumes are new for each pod.
    private async Task<string> CreateVolumeAsync(JsonNode volume)
    {
        var owner = _pod;
        if (volume["persistentVolumeClaim"]?["claimName"] is { } claim)
            owner = await _cluster.RequestAsync("GET", ControlPlane.PathOf($"persistentvolumeclaims/{claim}"));
        var name = $"{owner["metadata"]!["uid"]}-{volume["name"]}";
        var directory = _cluster.Network.VolumePath(name);
        var script = $"chgrp -R {Spec["securityContext"]!["fsGroup"]} {directory} && chmod 2775 {directory}";
        if ((volume["configMap"] ?? volume["secret"]) is { } source)
        {
            var files = source["secretName"] is { } secret ? await DataAsync("secrets", secret) : await DataAsync("configmaps", source["name"]!);
            foreach (var (file, content) in files)
                await File.WriteAllTextAsync(Path.Combine(directory, file), content);
            script += $" && chmod {Convert.ToString((int)source["defaultMode"]!, 8)} {directory}/*";
        }
        await ClientScript.RunAsync("sh", ["-c", script], input: null);
        return name;
    }

    private async Task<Dictionary<string, string>> DataAsync(string kind, JsonNode name)
    {
        var data = (await _cluster.RequestAsync("GET", ControlPlane.PathOf($"{kind}/{name}")))["data"]!.AsObject();
        return data.ToDictionary(entry => entry.Key,
            entry => kind == "secrets" ? Encoding.UTF8.GetString(Convert.FromBase64String($"{entry.Value}")) : $"{entry.Value}");
    }

    private async Task<string[]> CommandAsync(JsonNode container)
    {
        var variables = new Dictionary<string, string> { ["PATH"] = $"/product:{Environment.GetEnvironmentVariable("PATH")}", ["HOME"] = "/" };
        if (Environment.GetEnvironmentVariable(JitThreshold) is { } threshold)
            variables[JitThreshold] = threshold;
        string Expand(JsonNode? text) => Reference().Replace($"{text}", match => variables.GetValueOrDefault(match.Groups[1].Value, match.Value));
        foreach (var variable in Items(container["env"]))
            variables[$"{variable["name"]}"] = variable["valueFrom"] is { } source ? await ValueAsync(source) : Expand(variable["value"]);

        // Without a command, the image's entry point runs.
        var entryPoint = container["command"] is { } command ? Items(command).Select(Expand) : ["platform"];
        var user = Spec["securityContext"]!;
        return
        [
            "setpriv", $"--reuid={user["runAsUser"]}", $"--regid={user["runAsGroup"]}", $"--groups={user["fsGroup"]}", "--no-new-privs",
            "env", "-i", "-C", "/", .. variables.Select(variable => $"{variable.Key}={variable.Value}"),
            .. entryPoint, .. Items(container["args"]).Select(Expand),
        ];
    }

    private async Task<string> ValueAsync(JsonNode source)
    {
        if (source["secretKeyRef"] is { } secret)
            return (await DataAsync("secrets", secret["name"]!))[$"{secret["key"]}"];
        var field = $"{source["fieldRef"]!["fieldPath"]}";
        if (field == "metadata.name")
            return Name;
        Assert.StartsWith("metadata.labels['", field);
        return Label(field.Split('\'')[1]);
    }

    [GeneratedRegex(@"\$\((\w+)\)")]
    private static partial Regex Reference();
}
