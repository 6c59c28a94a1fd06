using System.Runtime.CompilerServices;

namespace Platform.Broker;

/// <summary>After an <c>await</c> of this, the method continues on a thread of <paramref name="queue"/>, or at once if that is null.</summary>
internal readonly struct ThreadSwitch(Action<Action>? queue) : INotifyCompletion
{
    public bool IsCompleted => queue is null;

    public ThreadSwitch GetAwaiter() => this;

    public void OnCompleted(Action continuation) => queue!(continuation);

    public void GetResult()
    {
    }
}
