using Platform.Operations.Copying;
using Platform.Serialization.Registry;

namespace Platform.Connectors.Links;

/// <summary>
/// Copies the schemas in the first task. In every task, it holds the records while the target's registry could decode
/// them with the wrong schema.
/// </summary>
internal sealed class SchemaLoop
{
    private const string Unchecked = "The link copies no records until it has compared the schema registries";

    private readonly LinkState _state;
    private readonly SchemaSync _schemas;

    /// <summary>Identifies the registries, because a check of other ones does not count.</summary>
    private readonly string _registries;

    public SchemaLoop(LinkState state, SchemaSync schemas)
    {
        _state = state;
        _schemas = schemas;
        _registries = LinkRules.DigestOf(state.Settings.ConfiguredRegistries);
        var earlier = state.EarlierReports.GetValueOrDefault(LinkReports.TaskPrefix + state.Settings.Context.TaskId);
        if (Imports)
            state.SchemasCopiedMs = earlier?.SchemasCopiedMs ?? 0;
        if (state.Settings.SchemaIdGap == 0)
            return;
        // A task that restarts while the source's registry is unavailable must still copy records.
        if (earlier?.SeparateRegistries == _registries)
            state.SeparateRegistries = _registries;
        else
            state.SchemaHold = $"{Unchecked}.";
    }

    private bool Imports => _state.Settings.Context.TaskId == 0;

    public async Task RunAsync(CancellationToken cancellation)
    {
        if (!_state.IsFollowing || (!Imports && _state.Settings.SchemaIdGap == 0))
            return;
        var startedMs = _state.Settings.NowMs;
        SchemaComparison result;
        try
        {
            result = await _schemas.RunAsync(Imports ? SchemaWork.Import : SchemaWork.Reserve, cancellation);
        }
        catch (RegistryException error) when (_state.SchemaHold is not null)
        {
            _state.SchemaHold = $"{Unchecked}: {error.Message}";
            throw;
        }
        if (_state.Settings.SchemaIdGap > 0)
        {
            var collision = result.Collisions.FirstOrDefault();
            _state.SeparateRegistries = collision is null ? _registries : null;
            _state.SchemaHold = collision is null ? null : $"{collision.Description} {LinkRules.CollisionAdvice}";
        }
        if (!Imports)
            return;
        _state.Report(result);
        if (result.Blocker is null)
            _state.SchemasCopiedMs = startedMs;
    }
}
