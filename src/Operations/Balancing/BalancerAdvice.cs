using Platform.Client.Balancing;

namespace Platform.Operations.Balancing;

/// <summary>The purpose of a plan, the most urgent first. The numbers are part of the DescribeBalancer API.</summary>
internal enum BalancerGoal : sbyte
{
    None = 0,
    Heal = 1,
    FreeDisk = 2,
    Balance = 3,
    Request = 4,
}

/// <summary>Why the balancer does not act. The numbers are part of the DescribeBalancer API.</summary>
internal enum HoldReason : short
{
    MassFailure = 1,
    HealDelay = 2,
    Maintenance = 3,
    NoLeader = 4,
    ReassignmentInProgress = 5,
    NoOtherBroker = 6,
    NoDiskSpace = 7,
    DiskStaysFull = 8,
    UnknownSize = 9,
    UnderReplicated = 10,
    StaleDiskUsage = 11,
    TargetDrained = 12,
    TargetInMaintenance = 13,
    NoDiskSpaceToBalance = 14,
    TooManyReassignments = 15,
    RequestBlocked = 16,
}

/// <param name="Reason">The reason as a code.</param>
/// <param name="Broker">The broker whose replicas stay where they are, or -1 for the whole cluster.</param>
/// <param name="Message">The cause, and what an operator can do.</param>
internal sealed record BalancerHold(HoldReason Reason, int Broker, string Message)
{
    public const int NoBroker = -1;
}

/// <summary>The next plan of the balancer, and its reasons for not doing more.</summary>
internal sealed record BalancerAdvice(
    BalancerMode Mode, BalancerGoal Goal, RebalancePlan Plan, IReadOnlyList<BalancerHold> Holds)
{
    public static readonly RebalancePlan EmptyPlan = new([], [], [], [], IsBounded: false);

    /// <summary>The pending requests of operators. Null if the broker's release has no requests.</summary>
    public BalancerRequests? Requests { get; init; }

    /// <summary>The entries of <see cref="Requests"/> that are done.</summary>
    public IReadOnlyList<string> Fulfilled { get; init; } = [];

    /// <summary>True if there is a plan, but the mode does not let it run.</summary>
    public bool IsOnlyAdvice => Mode == BalancerMode.Advise && Goal is not (BalancerGoal.None or BalancerGoal.Request);

    /// <summary>For example "reassign 3 partitions (1.5 GiB) to re-create lost replicas".</summary>
    public string PlanInWords
    {
        get
        {
            var purpose = Goal switch
            {
                BalancerGoal.Heal => "re-create lost replicas",
                BalancerGoal.FreeDisk => "free a disk that is filling up",
                BalancerGoal.Request => "fulfill an operator's request",
                _ => "balance brokers and racks",
            };
            var partitions = Plan.Moves.Count == 1 ? "1 partition" : $"{Plan.Moves.Count} partitions";
            return $"reassign {partitions} ({Sizes.InWords(Plan.BytesToCopy)}) to {purpose}";
        }
    }
}
