using System.Globalization;
using Platform.Broker.Hosting;
using Platform.Cluster.Configuration;
using Platform.Storage.Checkpoints;
using Platform.Storage.Directories;
using Platform.Storage.Manager;

namespace Platform.Simulation.Nodes;

/// <summary>A machine with a disk, on which the real node is started, killed, and started again.</summary>
internal sealed class SimMachine
{
    public const string Directory = "/data";
    private const double SlowOperations = 0.003;
    private const int MaxOperationMs = 3_000;
    private const int MaxStopMs = 30_000;
    private const int MaxDownMs = 3_000;
    private const int MaxOperationsLeft = 300;
    private readonly NodeCluster _cluster;
    private readonly Random _random;
    private int _lives;
    private bool _mustDiskFail;
    private bool _isDiskBroken;
    private bool _isDiskSlow;
    private bool _isInterrupted;
    // Until the process dies; null when it shall not.
    private int? _operationsLeft;
    private bool _onlyNamesCount;
    // To end.
    private CancellationTokenSource _order = new();

    public SimMachine(NodeCluster cluster, int id)
    {
        (_cluster, Id) = (cluster, id);
        _random = SimRandom.Stream(cluster.Seed, $"machine {id}");
        Clock = new SimClock(cluster.Scheduler, cluster.Seed, $"machine {id}");
        Disk = new MemoryFileSystem { Clock = () => Clock.NowMs, Pretends = Pretends, Fault = OnDisk };
        Format();
    }

    public int Id { get; }

    public SimClock Clock { get; }

    public MemoryFileSystem Disk { get; }

    /// <summary>The process; null while none runs.</summary>
    public SimProcess? Process { get; private set; }

    /// <summary>The node; null while none runs.</summary>
    public BrokerNode? Node { get; private set; }

    /// <summary>True when the node was asked to end, or will die soon.</summary>
    public bool IsDoomed => Process is not null && (_order.IsCancellationRequested || _mustDiskFail || _operationsLeft is not null);

    public static string HostOf(int id) => $"machine{id}";

    public static int IdOf(string host) => int.Parse(host["machine".Length..], CultureInfo.InvariantCulture);

    public void Start()
    {
        if (Process is not null)
            return;
        (_isDiskBroken, _order) = (false, new CancellationTokenSource());
        var process = Process = new SimProcess(_cluster.Scheduler, Clock, _cluster.Seed, $"node {Id}, life {++_lives}");
        process.Run(() => _ = RunAsync(process));
        process.AfterEvent = () => _cluster.Invariants.Check(this);
    }

    /// <summary>kill -9: what was written stays.</summary>
    public void Kill() => End(NodeHarm.Kill, Disk.Kill, isSilent: false);

    /// <summary>Asks the node to end, as SIGTERM does; once it has, it is started again.</summary>
    public void Stop()
    {
        if (Process is not { } process || _order.IsCancellationRequested)
            return;
        _cluster.Count(NodeHarm.Stop);
        process.Run(_order.Cancel);
        _cluster.Scheduler.After(MaxStopMs, () =>
        {
            if (Process == process)
                _cluster.Fail($"node {Id} was asked to end, and runs on after {MaxStopMs} ms");
        });
    }

    /// <summary>The process dies, or the power is cut, in the middle of what it does with the disk, some operations from now: while it
    /// closes a segment, perhaps, or puts a compacted one in its place.</summary>
    public void Interrupt()
    {
        if (Process is not null)
            (_operationsLeft, _onlyNamesCount) = (_random.Next(MaxOperationsLeft), _random.Chance(0.5));
    }

    /// <summary>What was not flushed is lost, or torn.</summary>
    public void CutPower() => End(NodeHarm.PowerCut, () => Disk.Crash(_random, hasHoles: true), isSilent: true);

    /// <summary>The machine is replaced by one of the same name, with an empty disk.</summary>
    public void Replace() => End(NodeHarm.DiskLoss, () =>
    {
        Disk.Kill();
        Disk.DeleteDirectory(Directory);
        Format();
    }, isSilent: true);

    /// <summary>The node is killed, and what it wrote is not what it finds.</summary>
    public void Rot() => End(NodeHarm.BitRot, () =>
    {
        Disk.Kill();
        BitRot.Strike(Disk, Directory, _cluster.AllPartitions, _random);
    }, isSilent: false);

    // As an operator does before the node starts for the first time.
    private void Format()
    {
        new MetaProperties(NodeCluster.ClusterId, Id, NewId()).Write(Disk, Directory);
        Disk.OpenVolume("/")!.Sync();
    }

    private bool Pretends(DiskOperation operation, string path) => _cluster.Bug switch
    {
        NodeBug.FlushIsSkipped => operation == DiskOperation.Flush && path.EndsWith(".log", StringComparison.Ordinal)
            && !path.Contains("__cluster_metadata", StringComparison.Ordinal),
        NodeBug.DirectoryIsNotFlushed => operation == DiskOperation.SyncDirectory,
        _ => false,
    };

    private void End(NodeHarm harm, Action takeDisk, bool isSilent)
    {
        if (Process is not { } process)
            return;
        _cluster.Count(harm);
        End(process, takeDisk, isSilent);
    }

    private void End(SimProcess process, Action takeDisk, bool isSilent)
    {
        process.Die();
        (_mustDiskFail, _isDiskSlow, _isInterrupted, _operationsLeft) = (false, false, false, null);
        takeDisk();
        _cluster.Wire.Drop(process, isSilent);
        Node?.Forget();
        (Process, Node) = (null, null);
    }

    /// <summary>The next write or flush fails, which ends the node.</summary>
    public void BreakDisk() => _mustDiskFail = true;

    /// <summary>From now on some writes and flushes take long, until the disk is mended or the node starts again.</summary>
    public void SlowDisk() => _isDiskSlow = Process is not null;

    /// <summary>The disk is as fast as it was, and nobody dies over it.</summary>
    public void MendDisk() => (_isDiskSlow, _operationsLeft) = (false, null);

    private IOException? OnDisk(DiskOperation operation, string path)
    {
        if (Process is not { } process)
            return null;
        if (_isInterrupted || IsLast(operation))
            return Interrupt(process, path);
        if (operation is not (DiskOperation.Write or DiskOperation.Flush))
            return null;
        // There is one thread: who waits for the disk keeps everybody waiting.
        if (_isDiskSlow && _random.Chance(SlowOperations))
        {
            process.Pause(_random.Next(MaxOperationMs));
            _cluster.Count(NodeHarm.SlowDisk);
        }
        if (!_mustDiskFail)
            return null;
        (_mustDiskFail, _isDiskBroken) = (false, true);
        return new IOException($"{path}: the disk failed");
    }

    private bool IsLast(DiskOperation operation)
    {
        // Who reads changes nothing, and may be an invariant.
        if (_operationsLeft is null || operation is DiskOperation.Open or DiskOperation.Read
            || (_onlyNamesCount && operation is DiskOperation.Write or DiskOperation.Flush))
            return false;
        return _operationsLeft-- == 0;
    }

    // The code of the process goes on until it has unwound; whatever it tries with the disk is in vain.
    private IOException Interrupt(SimProcess process, string path)
    {
        if (!_isInterrupted)
            _cluster.Scheduler.After(0, () => OnInterrupted(process));
        _isInterrupted = true;
        process.Die();
        return new IOException($"{path}: the process is dead");
    }

    private void OnInterrupted(SimProcess process)
    {
        if (Process != process)
            return;
        var isPowerCut = _cluster.PowerFails && _random.Chance(0.6);
        End(NodeHarm.Interruption, isPowerCut ? () => Disk.Crash(_random, hasHoles: true) : Disk.Kill, isPowerCut);
        _cluster.Scheduler.After(_random.Next(MaxDownMs), Start);
    }

    private async Task RunAsync(SimProcess process)
    {
        try
        {
            Node = BrokerNode.Create(Config(), Options(process), new LoadProgress());
            await ServeAsync(Node, _order.Token);
            await Node.DisposeAsync();
            _cluster.Scheduler.After(0, () => OnStopped(process));
        }
        catch (Exception error)
        {
            // Whoever watches over the node ends and restarts it; a failure that the disk does not explain is a mistake.
            if (!_isDiskBroken && process.IsAlive)
                _cluster.OnNodeFailed(this, error);
            _cluster.Scheduler.After(1, () => Restart(process));
        }
    }

    // Until the node is asked to end, or fails.
    private static async Task ServeAsync(BrokerNode node, CancellationToken order)
    {
        try
        {
            await node.StartAsync(order);
            await node.Failed.WaitAsync(order);
        }
        catch (OperationCanceledException) when (order.IsCancellationRequested)
        {
            return;
        }
    }

    // Everything is on the disk by now, so that the machine may be switched off, too.
    private void OnStopped(SimProcess stopped)
    {
        if (Process != stopped)
            return;
        if (!_isDiskBroken && !new CleanShutdownFile(Disk, Directory).Exists)
            _cluster.Fail($"node {Id} has ended in order, and its logs are not marked as clean");
        End(stopped, _isDiskBroken || _random.Chance(0.5) ? Disk.Kill : () => Disk.Crash(_random, hasHoles: true), isSilent: false);
        _cluster.Scheduler.After(_random.Next(MaxDownMs), Start);
    }

    private BrokerHostOptions Options(SimProcess process) => new()
    {
        Time = process,
        Files = Disk,
        Random = _random,
        NewId = NewId,
        LoggerFactory = SimLogs.For(process),
        Connect = (to, cancellation) => _cluster.Wire.ConnectAsync(Id, process, to, cancellation),
        Server = (dispatcher, limits) => new SimServer(_cluster.Wire, Id, process, dispatcher, limits),
    };

    /// <summary>How often it was started.</summary>
    public int Lives => _lives;

    private void Restart(SimProcess failed)
    {
        if (Process != failed)
            return;
        End(NodeHarm.DiskFailure, Disk.Kill, isSilent: false);
        _cluster.Scheduler.After(_random.Next(1_000), Start);
    }

    private Uuid NewId() => new(_random.NextInt64(1, long.MaxValue), _random.NextInt64());

    private BrokerConfig Config() => BrokerConfig.Parse(overrides: new Dictionary<string, string>(_cluster.Settings)
    {
        ["process.roles"] = "broker,controller",
        ["node.id"] = $"{Id}",
        ["log.dirs"] = Directory,
        ["listeners"] = $"PLAINTEXT://{HostOf(Id)}:9092,CONTROLLER://{HostOf(Id)}:9093",
        ["controller.listener.names"] = "CONTROLLER",
        ["controller.quorum.voters"] = string.Join(',', NodeCluster.Ids.Select(id => $"{id}@{HostOf(id)}:9093")),
    });
}
