namespace Platform.Compatibility.Containers;

/// <summary>
/// A bridge network of containers, as Docker would create it, made of Linux namespaces. It has no route to the outside.
/// Shipped configs run in it unchanged, because each container has its own ports, host name and file system.
/// </summary>
public sealed class ContainerNetwork : IAsyncDisposable
{
    private const string Subnet = "172.30.0";

    private readonly string _folder = Directory.CreateTempSubdirectory("platform-containers-").FullName;
    private readonly List<Container> _containers = [];
    private readonly List<(string Name, Container Container)> _names = [];
    private int _created;

    private ContainerNetwork() => WriteHostsFile();

    /// <summary>Stands for the machine that runs Docker: published ports are open on its loopback address.</summary>
    public Container Host => _containers[0];

    private string HostsFile => Path.Combine(_folder, "dns", "hosts");

    /// <summary>Creates the network with its <see cref="Host"/>.</summary>
    public static async Task<ContainerNetwork> CreateAsync()
    {
        var network = new ContainerNetwork();
        var host = await network.StartContainerAsync("docker-host", []);
        await host.ShellAsync($"ip link add br0 type bridge && ip address add {host.Address}/24 dev br0 && ip link set br0 up");
        return network;
    }

    /// <summary>Adds a container that the others reach by its host name.</summary>
    /// <param name="hostName">Its host name.</param>
    /// <param name="volumes">Named volumes as in a compose file: <c>name:path</c> or <c>name:path:ro</c>.</param>
    public async Task<Container> AddAsync(string hostName, params string[] volumes)
    {
        var container = await StartContainerAsync(hostName, volumes);
        var link = $"veth{_created}";
        await Host.ShellAsync($"ip link add {link} type veth peer name eth0 netns {container.ProcessId} && ip link set {link} master br0 up");
        await container.ShellAsync($"ip address add {container.Address}/24 dev eth0 && ip link set eth0 up");
        return container;
    }

    /// <summary>Makes a name resolve to a container, in every container.</summary>
    public void AddName(string name, Container container) => SetNames([.. _names, (name, container)]);

    /// <summary>Replaces all names.</summary>
    public void SetNames(IReadOnlyList<(string Name, Container Container)> names)
    {
        _names.Clear();
        _names.AddRange(names);
        WriteHostsFile();
    }

    /// <summary>Kills the processes of a container and removes it. No later container gets its address.</summary>
    public async Task RemoveAsync(Container container)
    {
        _containers.Remove(container);
        await container.DisposeAsync();
    }

    /// <summary>Forwards a port of the host to a container; the mapping is <c>address:hostPort:containerPort</c>.</summary>
    public void Publish(Container container, string mapping)
    {
        var parts = mapping.Split(':');
        Host.Start(["socat", $"TCP-LISTEN:{parts[1]},bind={parts[0]},fork,reuseaddr,nodelay", $"TCP:{container.Address}:{parts[2]},nodelay"]);
    }

    /// <summary>The directory of a named volume on this machine.</summary>
    public string VolumePath(string name) => Directory.CreateDirectory(Path.Combine(_folder, "volumes", name)).FullName;

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var container in _containers)
            await container.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    // Replaced in one step, because containers read the file at any time.
    private void WriteHostsFile()
    {
        Directory.CreateDirectory(Path.GetDirectoryName(HostsFile)!);
        File.WriteAllLines($"{HostsFile}.new", ["127.0.0.1 localhost", "::1 localhost", .. _names.Select(entry => $"{entry.Container.Address} {entry.Name}")]);
        File.Move($"{HostsFile}.new", HostsFile, overwrite: true);
    }

    private async Task<Container> StartContainerAsync(string hostName, string[] volumes)
    {
        var root = Directory.CreateDirectory(Path.Combine(_folder, "roots", hostName)).FullName;
        var mounts = volumes.Select(volume => volume.Split(':', 2)).Select(parts => $"{VolumePath(parts[0])}:{parts[1]}");
        var container = await Container.CreateAsync(hostName, $"{Subnet}.{++_created}", root, HostsFile, mounts);
        _containers.Add(container);
        AddName(hostName, container);
        return container;
    }
}
