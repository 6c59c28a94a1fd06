namespace Platform.Connect;

/// <summary>Validates the configs that a plugin declares. The worker and the test kit share it.</summary>
internal static class PluginValidation
{
    public static List<ConfigException> CheckKeys(IEnumerable<ConfigKey> keys, Config config)
    {
        var errors = new List<ConfigException>();
        foreach (var key in keys)
        {
            try
            {
                key.Check(config);
            }
            catch (ConfigException error)
            {
                errors.Add(error);
            }
        }
        return errors;
    }

    public static async ValueTask<IReadOnlyList<ConfigException>> CheckAsync(Connector connector, PluginContext context, CancellationToken cancellation)
    {
        var errors = CheckKeys(connector.ConfigKeys, context.Config);
        if (errors.Count > 0)
            return errors;
        try
        {
            return await connector.ValidateAsync(context, cancellation);
        }
        catch (ConfigException error)
        {
            return [error];
        }
    }
}
