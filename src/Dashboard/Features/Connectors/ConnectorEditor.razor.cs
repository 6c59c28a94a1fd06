using Microsoft.AspNetCore.Components;
using Microsoft.JSInterop;
using MudBlazor;
using Platform.Connect.Rest;
using Platform.Dashboard.Actions;
using Platform.Dashboard.Shared;

namespace Platform.Dashboard.Features.Connectors;

public sealed partial class ConnectorEditor
{
    private const string TextField = "text";
    private const string AdditionalField = "additional";

    private const string Example = """
        {
          "name": "orders-to-file",
          "config": {
            "connector.class": "FileStreamSink",
            "topics": "orders",
            "file": "orders.txt"
          }
        }
        """;

    private ElementReference _element;
    private ConnectorDraft? _draft;
    private ConfigForm? _form;
    private IReadOnlyList<ConfigValueInfo> _invalid = [];
    private IReadOnlyList<string> _warnings = [];
    private string _text = "";
    private string? _loadError;
    private string? _error;
    private bool _isText;
    private bool _isBusy;
    private bool _isValid;
    private bool _needsFocus;

    // Keys the field for additional configs, which is emptied when its content has moved into the draft.
    private int _reads;

    /// <summary>The connector to edit; null for a new one.</summary>
    [Parameter]
    public string? Name { get; set; }

    /// <summary>The class of a new connector.</summary>
    [Parameter]
    public string? Plugin { get; set; }

    [Parameter]
    public bool StartsAsText { get; set; }

    /// <summary>Receives the name of the saved connector.</summary>
    [Parameter]
    public EventCallback<string> Saved { get; set; }

    [Inject]
    private ConnectorCommands Commands { get; set; } = default!;

    [Inject]
    private ISnackbar Snackbar { get; set; } = default!;

    [Inject]
    private IJSRuntime Browser { get; set; } = default!;

    private string Status => this switch
    {
        { _isBusy: true } => "Waiting for Kafka Connect",
        { _isValid: true } => string.Join(' ', ["The configs are valid.", .. _warnings]),
        { _draft.IsNew: false } => "Saving restarts the connector.",
        _ => "",
    };

    /// <inheritdoc/>
    protected override async Task LoadAsync()
    {
        var draft = ConnectorDraft.ForNew(Plugin);
        if (Name is { } name)
            (draft, _loadError) = await Commands.AskAsync("read the configs", (client, cancellation) => DraftRequests.LoadAsync(client, name, cancellation));
        if (draft is null)
            return;
        // Text needs no definitions, so a connector whose plugin is missing can still be edited.
        await ShowTextAsync(draft);
        if (!StartsAsText)
            await ShowFormAsync(draft);
        _draft = draft;
    }

    /// <inheritdoc/>
    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        await base.OnAfterRenderAsync(firstRender);
        if (!_needsFocus)
            return;
        _needsFocus = false;
        await Browser.TryInvokeVoidAsync("platform.refocus", _element);
    }

    /// <summary>Reads what the user has entered, and continues with it.</summary>
    private async Task RunAsync(Func<ConnectorDraft, Task> next)
    {
        if (_isBusy)
            return;
        _isBusy = true;
        _isValid = false;
        _invalid = [];
        _warnings = [];
        _error = null;
        StateHasChanged();
        _error = await ReadAsync();
        if (_error is null)
            await next(_draft!);
        _isBusy = false;
        _needsFocus = _isValid || _invalid.Count > 0 || _error is not null;
        StateHasChanged();
    }

    private async Task<string?> ReadAsync()
    {
        var (fields, error) = await FormText.ReadAsync(Browser, _element);
        if (error is not null)
            return error;
        var configs = fields.Where(field => field.Key.StartsWith(ConfigField.Prefix, StringComparison.Ordinal))
            .Select(field => KeyValuePair.Create(field.Key[ConfigField.Prefix.Length..], field.Value));
        try
        {
            _draft = fields.TryGetValue(TextField, out var text) ? _draft!.WithText(text) : _draft!.WithFields(configs, fields[AdditionalField]);
            _reads++;
            return null;
        }
        catch (FormatException malformed)
        {
            return malformed.Message;
        }
    }

    private Task ShowTextAsync(ConnectorDraft draft)
    {
        _text = draft.ToJson();
        _isText = true;
        return Task.CompletedTask;
    }

    private async Task ShowFormAsync(ConnectorDraft draft)
    {
        if (draft.Class is not { } plugin)
        {
            _error = "The form depends on the connector's class. Set connector.class first.";
            return;
        }
        if (_form?.Plugin != plugin)
        {
            (var definitions, _error) = await Commands.AskAsync(
                "read the config definitions", (client, cancellation) => client.GetDefinitionsAsync(plugin, cancellation));
            if (definitions is null)
                return;
            _form = new ConfigForm(plugin, definitions);
            _ = InvokeAsync(() => CompleteFormAsync(_form));
        }
        _isText = false;
    }

    // Only a validation returns the recommended values and, on Apache Kafka's workers, common configs such as topics.
    // The form is usable without them, so it neither waits nor reports a failure.
    private async Task CompleteFormAsync(ConfigForm form)
    {
        if (await Commands.ValidateAsync(ConnectorDraft.ForNew(form.Plugin)) is not ({ } result, _))
            return;
        form.TakeDefinitions(result);
        StateHasChanged();
    }

    private async Task ValidateAsync(ConnectorDraft draft)
    {
        (var result, _error) = await Commands.ValidateAsync(draft);
        if (result is null)
            return;
        if (_form is not null && _form.Plugin == draft.Class)
            _form.Take(result);
        _invalid = [.. result.Configs.Select(entry => entry.Value).Where(value => value.Errors.Count > 0)];
        _isValid = _invalid.Count == 0;
        _warnings = result.Warnings ?? [];
    }

    private async Task SaveAsync(ConnectorDraft draft)
    {
        await ValidateAsync(draft);
        if (!_isValid)
            return;
        _error = await Commands.SaveAsync(draft);
        _isValid = false;
        if (_error is not null)
            return;
        Snackbar.Tell(null, $"Connector {draft.Name} was {(draft.IsNew ? "created" : "saved")}. {string.Join(' ', _warnings)}".TrimEnd());
        await Saved.InvokeAsync(draft.Name);
    }
}
