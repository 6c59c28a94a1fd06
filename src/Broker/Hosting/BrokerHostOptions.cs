using Microsoft.Extensions.Logging.Abstractions;
using Platform.Broker.Network;
using Platform.Broker.Observability;
using Platform.Broker.Quorum;
using Platform.Client.Network;
using Platform.Client.Observability;
using Platform.Storage.FileSystem;
using Platform.Storage.Tiering;

namespace Platform.Broker.Hosting;

/// <summary>What a node takes from its surroundings.</summary>
public sealed record BrokerHostOptions
{
    /// <summary>Where log lines go.</summary>
    public ILoggerFactory LoggerFactory { get; init; } = NullLoggerFactory.Instance;

    /// <summary>Changes the logging of the web server on <c>platform.http.listener</c>.</summary>
    public Action<ILoggingBuilder>? ConfigureHttpLogging { get; init; }

    /// <summary>The clock and its timers.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>The disk.</summary>
    public IFileSystem Files { get; init; } = new PosixFileSystem();

    /// <summary>Where controllers of the same process listen; null when there is none but this.</summary>
    public BoundControllers? BoundControllers { get; init; }

    /// <summary>What /metrics shows. It has the series of all nodes that get this exporter.</summary>
    public PrometheusExporter? Metrics { get; init; }

    /// <summary>The remote storage of a node, by its id, in place of the one that its settings name; null for that
    /// one.</summary>
    public Func<int, IRemoteStorageManager>? RemoteStorage { get; init; }

    /// <summary>What has happened, with causes in words; shared by all nodes of a process.</summary>
    public ClusterEventRing Events { get; init; } = new();

    /// <summary>Opens the way to another node; null for a socket.</summary>
    internal Func<BrokerEndpoint, CancellationToken, Task<IBrokerTransport>>? Connect { get; init; }

    /// <summary>Makes what clients and other nodes connect to; null for sockets.</summary>
    internal Func<RequestDispatcher, ConnectionLimits, IRequestServer>? Server { get; init; }

    /// <summary>A socket that already listens, for a broker with one client listener; null to bind the configured port.</summary>
    internal System.Net.Sockets.Socket? ClientSocket { get; init; }

    /// <summary>Chance: timeouts of elections, where partitions are placed.</summary>
    internal Random Random { get; init; } = Random.Shared;

    /// <summary>Makes ids that nothing else has.</summary>
    internal Func<Uuid> NewId { get; init; } = Uuid.Random;
}
