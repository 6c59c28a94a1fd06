using Platform.Client.Configuration;
using Platform.Connect.Configuration;

namespace Platform.Connect.Rest;

/// <summary>Masks the secrets in a connector's configs for display, and restores them when the masked configs are saved.</summary>
/// <param name="passwords">The configs that the plugin declares as passwords. Others are recognized by their names.</param>
internal sealed class SecretMask(IReadOnlySet<string> passwords)
{
    public Properties Apply(Properties configs) => configs.ToDictionary(config => config.Key, config => Apply(config.Key, config.Value));

    /// <summary>Removes the secrets of <paramref name="configs"/> from the traces. Apache Kafka's workers leave them in.</summary>
    public ConnectorStateInfo Apply(ConnectorStateInfo status, Properties configs)
    {
        var filter = FilterOf(configs);
        string? Filtered(string? trace) => trace is null ? null : filter.Apply(trace);
        return status with
        {
            Connector = status.Connector with { Trace = Filtered(status.Connector.Trace) },
            Tasks = [.. status.Tasks.Select(task => task with { Trace = Filtered(task.Trace) })],
        };
    }

    /// <summary>The filter for messages that may quote <paramref name="configs"/>.</summary>
    public SecretFilter FilterOf(Properties configs) => new(configs, passwords.Contains);

    /// <summary>Replaces each value that is still masked with the stored one.</summary>
    /// <exception cref="FormatException">A value contains the mask, but is not the masked form of the stored value.</exception>
    public Properties Restore(Properties edited, Properties stored) =>
        edited.ToDictionary(config => config.Key, config => Restore(config.Key, config.Value, stored));

    private string Restore(string name, string value, Properties stored)
    {
        if (!value.Contains(Config.Mask, StringComparison.Ordinal))
            return value;
        if (stored.TryGetValue(name, out var original) && (Apply(name, original) == value || original == value))
            return original;
        // The mask is also ordinary text, for example as the replacement of MaskField.
        if (!IsSecret(name) && SecretFilter.MaskEmbedded(value.Replace(Config.Mask, "x", StringComparison.Ordinal)) != value)
            return value;
        throw new FormatException($"The value of {name} contains {Config.Mask} in place of a secret. Enter the secret again.");
    }

    private bool IsSecret(string name) => passwords.Contains(name) || SecretNames.Contains(name);

    private string Apply(string name, string value)
    {
        // The variable of a config provider names a secret without revealing it.
        var isVariable = value.StartsWith("${", StringComparison.Ordinal) && value.IndexOf('}', StringComparison.Ordinal) == value.Length - 1;
        if (isVariable || value.Length == 0)
            return value;
        return IsSecret(name) ? Config.Mask : SecretFilter.MaskEmbedded(value);
    }
}
