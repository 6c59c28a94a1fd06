namespace Platform.Connectors.Databases;

internal static class UnsupportedConfig
{
    /// <summary>Declares a config of the Java connector that would change the data or its protection, so that validation rejects it.</summary>
    /// <param name="name">The name.</param>
    /// <param name="advice">A sentence that says what to do instead.</param>
    /// <param name="harmless">Values that ask for the behavior that the connector has anyway.</param>
    public static ConfigKey<string?> Declare(string name, string advice, params string[] harmless) =>
        ConfigKey.OptionalString(name, $"Not supported. {advice}").Select(text =>
            text is null || harmless.Contains(text, StringComparer.OrdinalIgnoreCase) ? text : throw new FormatException($"This is not supported. {advice}"))
        .WithImportance(Importance.Low);
}
