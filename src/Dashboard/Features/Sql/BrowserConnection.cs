using Microsoft.AspNetCore.Components.Server.Circuits;

namespace Platform.Dashboard.Features.Sql;

/// <summary>Reports that the browser has disconnected. Blazor keeps its page for some minutes, during which no push query should run.</summary>
internal sealed class BrowserConnection : CircuitHandler
{
    public event Action? Lost;

    public override Task OnConnectionDownAsync(Circuit circuit, CancellationToken cancellationToken)
    {
        Lost?.Invoke();
        return Task.CompletedTask;
    }
}
