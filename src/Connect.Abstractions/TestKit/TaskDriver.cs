namespace Platform.Connect.TestKit;

/// <summary>The steps that the worker takes before it starts a task.</summary>
public static class TaskDriver
{
    /// <summary>Returns the errors that the REST API would report for the connector's own configs.</summary>
    public static ValueTask<IReadOnlyList<ConfigException>> ValidateAsync(Connector connector, Config config) =>
        PluginValidation.CheckAsync(connector, new PluginContext(config), CancellationToken.None);

    /// <summary>Validates the configs, and returns the context of the connector's only task.</summary>
    internal static async Task<PluginContext> PrepareAsync(Connector connector, PluginContext context)
    {
        if (await PluginValidation.CheckAsync(connector, context, CancellationToken.None) is [var error, ..])
            throw error;
        var tasks = await connector.DivideAsync(context, maxTasks: 1, CancellationToken.None);
        if (tasks.Count != 1)
            throw new ConnectException($"The connector returned {tasks.Count} tasks for tasks.max=1.");
        return context with { Config = context.Config.With(tasks[0].Values) };
    }

    internal static void ThrowUnlessTolerated(Config config, Exception error)
    {
        if (config.Values.GetValueOrDefault("errors.tolerance") != "all")
            throw new ConnectException($"Tolerance exceeded in error handler: {error.Message}", error);
    }
}
