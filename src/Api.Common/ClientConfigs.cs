using Platform.Client;
using Platform.Client.Binding;
using Platform.Client.Configuration;
using Platform.Client.Consuming;
using Platform.Client.Producing;

namespace Platform.Api;

/// <summary>The <c>consumer.*</c> and <c>producer.*</c> configs of the REST proxy. They apply to callers' records only.</summary>
internal sealed class ClientConfigs
{
    public static readonly ClientConfigs None = new([]);

    public static readonly IReadOnlyList<string> Prefixes = [PropertyNames.ConsumerPrefix, PropertyNames.ProducerPrefix];

    private static readonly string[] SetByProxy =
    [
        "bootstrap.servers", "metadata.broker.list", "group.id", "group.instance.id", "group.protocol", "transactional.id",
        "transaction.timeout.ms", "transaction.two.phase.commit.enable", "allow.auto.create.topics",
        "auto.commit.interval.ms", "exclude.internal.topics",
    ];

    private readonly IReadOnlyList<KeyValuePair<string, string>> _configs;

    /// <param name="configs">Configs with their prefixes. The last value of a repeated name wins.</param>
    /// <exception cref="FormatException">A config is unknown, invalid, or not the user's to set.</exception>
    public ClientConfigs(IReadOnlyList<KeyValuePair<string, string>> configs)
    {
        _configs = configs;
        KafkaProperties.ThrowIfAny(configs.Select(config => ProblemOf(config.Key)).OfType<string>());
        ApplyTo(new ConsumerOptions());
        ApplyTo(new ProducerOptions());
    }

    public ConsumerOptions ApplyTo(ConsumerOptions defaults) =>
        Read(PropertyNames.ConsumerPrefix, defaults, ClientOptionsReader.ReadConsumer);

    public ProducerOptions ApplyTo(ProducerOptions defaults) =>
        Read(PropertyNames.ProducerPrefix, defaults, ClientOptionsReader.ReadProducer);

    private static string? ProblemOf(string fullName)
    {
        var name = fullName[(fullName.IndexOf('.', StringComparison.Ordinal) + 1)..];
        if (PropertyGroups.Of(name) == PropertyGroup.Security)
            return $"{fullName} is not supported. Set {name} in the file that command.config names";
        return SetByProxy.Contains(name) ? $"{fullName} is set by the REST proxy. Remove it" : PropertyNames.ProblemOf(fullName);
    }

    private T Read<T>(string prefix, T defaults, Func<PropertyReader, T, T> read)
    {
        var own = _configs.Where(config => config.Key.StartsWith(prefix, StringComparison.Ordinal))
            .Select(config => KeyValuePair.Create(config.Key[prefix.Length..], config.Value)).ToList();
        try
        {
            return own.Count == 0 ? defaults : read(new PropertyReader(own, static _ => true), defaults);
        }
        catch (FormatException error)
        {
            throw new FormatException(prefix + error.Message, error);
        }
    }
}
