using Platform.Connect.Storage;

namespace Platform.Connect.Membership;

/// <summary>A standalone worker runs everything.</summary>
internal sealed class StandaloneMembership(ConfigStore configs) : IMembership
{
    public event Action? Changed
    {
        add => configs.Changed += value;
        remove => configs.Changed -= value;
    }

    public MemberState Current => new(0, [.. configs.Current.Items], null);

    public Task StartAsync(CancellationToken cancellation) => Task.CompletedTask;

    public void Acknowledge(MemberState state)
    {
    }

    public Task ConfirmAsync(CancellationToken cancellation) => Task.CompletedTask;

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
