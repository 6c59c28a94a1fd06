namespace Platform.Dashboard.Tests.Browser;

/// <summary>The time of day, or later.</summary>
internal sealed class HastyClock : TimeProvider
{
    public TimeSpan Ahead { get; set; }

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Ahead;
}
