using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Platform.Client.Admin;
using Platform.Client.Binding;
using Platform.Client.Consuming;
using Platform.Client.Producing;
using Platform.Client.Serialization;

namespace Platform.Client.Hosting;

/// <summary>The entry point for dependency injection.</summary>
public static class KafkaServiceCollectionExtensions
{
    /// <summary>Starts registering clients that are configured by a section, as <see cref="KafkaProperties.From"/> reads it.</summary>
    /// <exception cref="FormatException">A property is unknown or unsupported.</exception>
    public static KafkaBuilder AddKafka(this IServiceCollection services, IConfiguration configuration) =>
        services.AddKafka(KafkaProperties.From(configuration));

    /// <summary>Starts registering clients that are configured by properties.</summary>
    public static KafkaBuilder AddKafka(this IServiceCollection services, KafkaProperties properties) => new(services, properties);

    /// <summary>
    /// Starts registering clients for the brokers in <c>ConnectionStrings:NAME</c>, which Aspire sets. The section
    /// <c>Kafka</c> has the other properties, and the brokers if there is no such connection string.
    /// </summary>
    /// <exception cref="FormatException">No brokers are configured, or a property is not supported.</exception>
    public static KafkaBuilder AddKafka(this IHostApplicationBuilder builder, string connectionName)
    {
        const string BootstrapServers = "bootstrap.servers";
        var properties = ConfigurationProperties.Read(builder.Configuration.GetSection("Kafka"));
        if (builder.Configuration.GetConnectionString(connectionName) is { Length: > 0 } servers)
            properties[BootstrapServers] = servers;
        if (!properties.ContainsKey(BootstrapServers))
        {
            throw new FormatException($"neither ConnectionStrings:{connectionName} nor Kafka:BootstrapServers is set. "
                + "Set one of them to the host and port of a broker, such as localhost:9092");
        }
        return builder.Services.AddKafka(new KafkaProperties(properties));
    }
}

/// <summary>Registers the clients of one cluster. They log to the application's <see cref="ILoggerFactory"/>. Each method checks the
/// properties that it uses, so a mistake is reported at startup.</summary>
public sealed class KafkaBuilder
{
    internal KafkaBuilder(IServiceCollection services, KafkaProperties properties)
    {
        Services = services;
        Properties = properties;
    }

    /// <summary>The application's services.</summary>
    public IServiceCollection Services { get; }

    /// <summary>The configuration of the clients.</summary>
    public KafkaProperties Properties { get; }

    /// <summary>Registers the serde of a key or value type. Types that <see cref="Serdes.For{T}"/> supports need none.</summary>
    public KafkaBuilder AddSerde<T>(ISerde<T> serde) => AddSerde(_ => serde);

    /// <summary>Registers a serde that depends on other services.</summary>
    public KafkaBuilder AddSerde<T>(Func<IServiceProvider, ISerde<T>> create)
    {
        Services.AddSingleton(create);
        Services.AddSingleton<ISerializer<T>>(services => services.GetRequiredService<ISerde<T>>());
        Services.AddSingleton<IDeserializer<T>>(services => services.GetRequiredService<ISerde<T>>());
        return this;
    }

    /// <summary>Registers a singleton <see cref="KafkaProducer{TKey, TValue}"/>. It is flushed when the host is disposed.</summary>
    /// <param name="configure">Changes the options that the properties yield.</param>
    public KafkaBuilder AddProducer<TKey, TValue>(Func<ProducerOptions, ProducerOptions>? configure = null)
    {
        var options = Properties.ToProducerOptions();
        options = configure?.Invoke(options) ?? options;
        options.Validate();
        Services.AddSingleton(services => new KafkaProducer<TKey, TValue>(
            WithLogging(options, services), services.GetService<ISerializer<TKey>>(), services.GetService<ISerializer<TValue>>()));
        return this;
    }

    /// <summary>Registers a hosted service that passes records to <typeparamref name="THandler"/>, in order and at least once.</summary>
    /// <param name="hosted">The subscription and the failure policy.</param>
    /// <param name="configure">Changes the options that the properties yield.</param>
    /// <exception cref="ArgumentException">An option is missing or invalid.</exception>
    public KafkaBuilder AddConsumer<TKey, TValue, THandler>(HostedConsumerOptions hosted, Func<ConsumerOptions, ConsumerOptions>? configure = null)
        where THandler : class, IRecordHandler<TKey, TValue>
    {
        var options = Properties.ToConsumerOptions();
        options = options with { GroupId = hosted.GroupId ?? options.GroupId };
        options = configure?.Invoke(options) ?? options;
        hosted.Validate(options);
        var deadLetters = hosted.UsesDeadLetters ? Properties.ToProducerOptions() : null;
        Services.TryAddScoped<THandler>();
        var status = new ConsumerStatus(options);
        Services.AddSingleton(status);
        // AddHostedService would drop a second consumer with the same key and value types.
        Services.AddSingleton<IHostedService>(services => new HostedConsumer<TKey, TValue>(
            WithLogging(options, services),
            hosted,
            deadLetters is null ? null : WithLogging(deadLetters, services),
            new RecordProcessor<TKey, TValue>(services, typeof(THandler), options),
            status,
            services.GetService<IHostApplicationLifetime>()));
        return this;
    }

    /// <summary>Registers a singleton <see cref="AdminClient"/>.</summary>
    public KafkaBuilder AddAdminClient()
    {
        var options = Properties.ToClientOptions();
        Services.AddSingleton(services => new AdminClient(WithLogging(options, services)));
        return this;
    }

    private static T WithLogging<T>(T options, IServiceProvider services) where T : ClientOptions =>
        options with { LoggerFactory = options.LoggerFactory ?? services.GetService<ILoggerFactory>() };
}
