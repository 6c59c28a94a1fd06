namespace Platform.Connect.Herding;

/// <summary>The state that a user wants a connector to have.</summary>
internal enum TargetState
{
    Started,
    Paused,
    Stopped,
}
