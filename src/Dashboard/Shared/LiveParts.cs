using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Rendering;
using Platform.Operations.Health;

namespace Platform.Dashboard.Shared;

/// <summary>What changes by itself in one browser. It is all drawn in one go, so that a second costs one message and not one for each part.</summary>
public sealed class LiveParts
{
    private readonly List<Action> _parts = [];

    /// <summary>Calls <paramref name="draw"/> each second until disposed.</summary>
    public IDisposable Add(Action draw)
    {
        _parts.Add(draw);
        return new Part(() => _parts.Remove(draw));
    }

    /// <summary>Draws all of them.</summary>
    public void Draw()
    {
        foreach (var draw in _parts.ToArray())
            draw();
    }

    private sealed class Part(Action remove) : IDisposable
    {
        public void Dispose() => remove();
    }
}

/// <summary>Has the live parts of a browser drawn after each round of the sampler. The layout holds one.</summary>
public sealed class LiveBeat : ComponentBase, IDisposable
{
    private IDisposable? _rounds;
    private bool _isDue;

    [Inject]
    private ClusterMonitor Monitor { get; set; } = default!;

    [Inject]
    private LiveParts Parts { get; set; } = default!;

    /// <inheritdoc/>
    // Not while the page is rendered ahead of its connection: nobody would see the next second.
    protected override void OnAfterRender(bool firstRender)
    {
        if (firstRender)
            _rounds = Monitor.Watch(() => _ = InvokeAsync(Beat));
    }

    /// <inheritdoc/>
    // What asks to be drawn while something is being drawn goes to the browser together with it.
    protected override void BuildRenderTree(RenderTreeBuilder builder)
    {
        if (_isDue)
            Parts.Draw();
        _isDue = false;
    }

    public void Dispose() => _rounds?.Dispose();

    private void Beat()
    {
        _isDue = true;
        StateHasChanged();
    }
}
