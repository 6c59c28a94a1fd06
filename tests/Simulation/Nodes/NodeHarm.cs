namespace Platform.Simulation.Nodes;

/// <summary>What can happen to nodes, their machines and the links between them.</summary>
public enum NodeHarm
{
    /// <summary>kill -9.</summary>
    Kill,
    /// <summary>A node is asked to end, hands over what it leads, and closes its logs.</summary>
    Stop,
    /// <summary>What was not flushed is lost, torn or has holes.</summary>
    PowerCut,
    /// <summary>A node dies in the middle of an operation on its disk.</summary>
    Interruption,
    /// <summary>One direction of a link, or all links of a node, delay for as long as that lasts.</summary>
    Cut,
    /// <summary>A proxy or a firewall resets and refuses the connections of a node that is alive.</summary>
    Rejection,
    /// <summary>Segments are late or sent again.</summary>
    SlowNetwork,
    /// <summary>A process stands still.</summary>
    Pause,
    /// <summary>A write or a flush fails.</summary>
    DiskFailure,
    /// <summary>A write or a flush takes seconds.</summary>
    SlowDisk,
    /// <summary>A wall clock is set, forwards or backwards.</summary>
    ClockJump,
    /// <summary>A machine is replaced, and its node begins with an empty disk.</summary>
    DiskLoss,
    /// <summary>Bits flip in logs while their node is down.</summary>
    BitRot,
    /// <summary>A partition is moved to other nodes.</summary>
    Move,
}
