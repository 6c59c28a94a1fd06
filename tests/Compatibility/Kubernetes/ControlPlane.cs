using System.Text.Json.Nodes;
using Platform.Compatibility.Containers;

namespace Platform.Compatibility.Kubernetes;

/// <summary>A real etcd, kube-apiserver and kube-controller-manager, on the loopback address of a private network namespace.</summary>
public sealed class ControlPlane : IAsyncLifetime
{
    private const string Server = "https://127.0.0.1:6443";
    private const string ReleasedCommit = "4902c4f";
    private const string Token = "test-token";
    private const string ServingCertificate = "/workdir/pki/apiserver.crt";

    /// <summary>The chart's directory.</summary>
    public static string Chart { get; } = Repository.PathOf("deploy", "helm", "platform");

    /// <summary>The network of the control plane and the pods.</summary>
    public ContainerNetwork Network { get; private set; } = null!;

    /// <summary>The machine of the control plane. <c>helm</c> and <c>kubectl</c> in it reach the API server.</summary>
    public Container Host => Network.Host;

    /// <summary>The directory from which <c>kubectl exec</c> and <c>kubectl logs</c> read.</summary>
    public string KubeletFiles => Network.VolumePath("kubelet");

    /// <inheritdoc/>
    public async Task InitializeAsync()
    {
        Network = await ContainerNetwork.CreateAsync();
        var shim = Repository.PathOf("tests/Compatibility/Kubernetes/shim");
        Host.Variables["PATH"] = $"/product:{shim}:{Environment.GetEnvironmentVariable("PATH")}:{Tools.Kubernetes}/bin";
        Host.Variables["KUBECTL"] = $"{Tools.Kubernetes}/bin/kubectl";
        Host.Variables["KUBELET_FILES"] = KubeletFiles;
        Host.Variables["KUBECONFIG"] = "/workdir/kubeconfig";
        Host.Variables["HOME"] = "/workdir";
        await Host.ShellAsync($"""
            openssl genrsa -out accounts.key 2048
            echo '{Token},admin,1,system:masters' >tokens.csv
            kubectl config set-cluster test --server={Server}
            kubectl config set clusters.test.certificate-authority {ServingCertificate}
            kubectl config set-credentials admin --token={Token}
            kubectl config set-context test --cluster=test --user=admin
            kubectl config use-context test
            """);
        Host.Start(["etcd", "--data-dir=etcd", "--log-level=error"]);
        var server = Host.Start([
            "kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", "--bind-address=127.0.0.1", $"--advertise-address={Host.Address}",
            $"--cert-dir={Path.GetDirectoryName(ServingCertificate)}", "--token-auth-file=tokens.csv", "--authorization-mode=RBAC",
            "--service-account-key-file=accounts.key", "--service-account-signing-key-file=accounts.key", $"--service-account-issuer={Server}",
            "--service-cluster-ip-range=10.96.0.0/16", "--feature-gates=PodTopologyLabelsAdmission=true"]);
        await Host.UntilSucceedsAsync(Curl("GET", "/readyz"), server);
        // Kubernetes' strictest profile. The API server rejects a pod that violates it.
        await Host.UntilSucceedsAsync(["kubectl", "label", "namespace", "default", "pod-security.kubernetes.io/enforce=restricted"], server);
        Host.Start([
            "kube-controller-manager", "--kubeconfig=/workdir/kubeconfig", "--leader-elect=false", "--secure-port=0",
            "--controllers=statefulset,job,cronjob,serviceaccount,disruption,garbagecollector,pvc-protection"]);
    }

    /// <summary>Unpacks the chart of release 0.2.0 from the repository's history, and returns its directory.</summary>
    public async Task<string> ReleasedChartAsync()
    {
        var directory = Network.VolumePath("released");
        var archive = $"git -C '{Repository.Root}' archive {ReleasedCommit}:deploy/helm/platform";
        await TestCommand.Bash($"set -o pipefail; {archive} | tar x -C '{directory}'").SucceedAsync();
        return directory;
    }

    /// <summary>Sends a request to the API server. This takes less CPU time than kubectl.</summary>
    public async Task<JsonNode> RequestAsync(string method, string path, object? body = null)
    {
        if (body is null)
            return JsonNode.Parse(await Host.RunAsync(Curl(method, path)))!;
        var type = method == "PATCH" ? "merge-patch+json" : "json";
        string[] command = [.. Curl(method, path), "-H", $"Content-Type: application/{type}", "-d", "@-"];
        return JsonNode.Parse(await Host.RunAsync(command, JsonSerializer.Serialize(body)))!;
    }

    /// <summary>The path of a core resource in the default namespace.</summary>
    public static string PathOf(string resource) => $"/api/v1/namespaces/default/{resource}";

    /// <inheritdoc/>
    public async Task DisposeAsync()
    {
        if (Network is not null)
            await Network.DisposeAsync();
    }

    private static string[] Curl(string method, string path) =>
        ["curl", "-sS", "--fail-with-body", "--cacert", ServingCertificate, "-H", $"Authorization: Bearer {Token}", "-X", method, Server + path];
}
