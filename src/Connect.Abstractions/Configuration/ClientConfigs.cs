using Platform.Client;
using Platform.Client.Binding;
using Platform.Client.Configuration;
using Platform.Client.Consuming;
using Platform.Client.Producing;
using Platform.Client.Security;

namespace Platform.Connect;

/// <summary>Reads Kafka client properties from Connect configs. Those were often written for the Java client, so a property that our
/// client does not have is passed to <c>onIgnored</c> instead of being rejected.</summary>
/// <remarks>Each method throws <see cref="FormatException"/> for an invalid value.</remarks>
internal static class ClientConfigs
{
    // Our producer always retries until delivery.timeout.ms has passed.
    private const string Retries = "retries";

    public static ClientOptions Admin(Config properties, Action<string> onIgnored) => Read(properties, ClientOptionsReader.ReadClient, onIgnored);

    public static ProducerOptions Producer(Config properties, Action<string> onIgnored) => Read(properties, ClientOptionsReader.ReadProducer, onIgnored);

    public static ConsumerOptions Consumer(Config properties, Action<string> onIgnored) => Read(properties, ClientOptionsReader.ReadConsumer, onIgnored);

    private static T Read<T>(Config properties, Func<PropertyReader, T> read, Action<string> onIgnored) where T : ClientOptions
    {
        if (properties.Values.ContainsKey(Retries))
            onIgnored(Retries);
        // Variables are already resolved. A connector must not be able to declare config providers of its own.
        var reader = new PropertyReader(properties.Values.Where(property => property.Key != Retries && !ConfigProviders.Covers(property.Key)), _ => true);
        ClientOptions options = read(reader);
        var securityProperties = reader.Take(SecuritySettings.Covers);
        foreach (var name in reader.Unused)
            onIgnored(name);
        if (securityProperties.Count == 0)
            return (T)options;
        return (T)(options with { Security = ClientSecurity.FromSettings(securityProperties) });
    }
}
