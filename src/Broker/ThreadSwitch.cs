using System.Runtime.CompilerServices;

namespace Platform.Broker;

/// <summary>After an <c>await</c> of this, the method continues on a thread of <paramref name="queue"/>.</summary>
internal readonly struct ThreadSwitch(Action<Action> queue) : INotifyCompletion
{
    public bool IsCompleted => false;

    public ThreadSwitch GetAwaiter() => this;

    public void OnCompleted(Action continuation) => queue(continuation);

    public void GetResult()
    {
    }
}
