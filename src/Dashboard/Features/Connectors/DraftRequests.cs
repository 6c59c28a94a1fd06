using Platform.Connect.Configuration;
using Platform.Connect.Rest;

namespace Platform.Dashboard.Features.Connectors;

/// <summary>Validates and saves a draft. The stored secrets are restored only for the request, and are removed from the worker's messages.</summary>
internal sealed class DraftRequests(ConnectClient client, ConnectorDraft draft)
{
    public static async Task<ConnectorDraft> LoadAsync(ConnectClient client, string name, CancellationToken cancellation)
    {
        var stored = (await client.GetConnectorAsync(name, cancellation)).Config;
        return ConnectorDraft.ForExisting(name, (await client.GetMaskAsync(stored, cancellation)).Apply(stored));
    }

    /// <summary>The result has errors and recommended values, but not the values of the configs.</summary>
    public Task<ConfigInfos> ValidateAsync(CancellationToken cancellation) => SendAsync(async (config, secrets) =>
    {
        var result = await client.ValidateAsync(config, cancellation);
        ConfigValueInfo Filtered(ConfigValueInfo value) => value with { Value = null, Errors = [.. value.Errors.Select(secrets.Apply)] };
        return result with { Configs = [.. result.Configs.Select(entry => entry with { Value = Filtered(entry.Value) })] };
    }, cancellation);

    public Task SaveAsync(CancellationToken cancellation) => SendAsync((config, _) => draft.IsNew
        ? client.CreateAsync(new ConnectorDefinition(draft.Name, config, draft.InitialState), cancellation)
        : client.PutAsync(draft.Name, config, cancellation), cancellation);

    private async Task<T> SendAsync<T>(Func<IReadOnlyDictionary<string, string>, SecretFilter, Task<T>> request, CancellationToken cancellation)
    {
        if (draft.Class is null)
            throw new ConnectRequestException(null, $"{ConnectorKeys.Class.Name} is missing");
        var mask = await client.GetMaskAsync(draft.Config, cancellation);
        var config = await RestoreSecretsAsync(mask, cancellation);
        var secrets = mask.FilterOf(config);
        try
        {
            return await request(config, secrets);
        }
        catch (ConnectRequestException error)
        {
            throw new ConnectRequestException(error.Status, secrets.Apply(error.Message));
        }
    }

    private async Task<IReadOnlyDictionary<string, string>> RestoreSecretsAsync(SecretMask mask, CancellationToken cancellation)
    {
        var stored = draft.IsNew ? new Dictionary<string, string>() : (await client.GetConnectorAsync(draft.Name, cancellation)).Config;
        if (!draft.IsNew)
        {
            // Another class may not declare the same passwords, so the pages would show them.
            if (ConnectClient.ClassOf(stored) != draft.Class)
                throw new ConnectRequestException(null, $"{ConnectorKeys.Class.Name} cannot be changed here. Create another connector");
            if (!draft.IsBasedOn(mask.Apply(stored)))
                throw new ConnectRequestException(null, "the configs were changed after you opened this page. Reload it and repeat your changes");
        }
        try
        {
            return mask.Restore(draft.Config, stored);
        }
        catch (FormatException error)
        {
            throw new ConnectRequestException(null, error.Message, error);
        }
    }
}
