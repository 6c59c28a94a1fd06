using System.Text.RegularExpressions;
using Platform.Api.Queues;
using Platform.Client.Configuration;
using Platform.Connect.Rest;
using Platform.Hosting;

namespace Platform.Commands.Profiles;

/// <summary>`platform profiles`: saved addresses and credentials of clusters.</summary>
internal static partial class ProfilesCommand
{
    private const string Hidden = "[hidden]";

    private static readonly Argument<string> Name = new("name") { Description = "Name of the profile.", CompletionSources = { ProfileStore.Complete } };

    private static readonly Argument<string?> OptionalName = new("name")
    {
        Description = "Name of the profile.",
        Arity = ArgumentArity.ZeroOrOne,
        CompletionSources = { ProfileStore.Complete },
    };

    private static readonly Option<string?> Registry = new(Connection.SchemaRegistry.Name) { Description = "URL of the schema registry.", HelpName = "url" };
    private static readonly Option<string?> Worker = new(Connection.ConnectUrl.Name) { Description = "URL of a Kafka Connect worker.", HelpName = "url" };
    private static readonly Option<FileInfo?> Import = new(Connection.CommandConfig.Name) { Description = "Client properties file to copy into the profile." };
    private static readonly Option<string[]> Set = new("--set", "-s") { Description = "Client property to set, as key=value; may be repeated." };
    private static readonly Option<string[]> Delete = new("--delete", "-d") { Description = "Client property to remove; may be repeated." };

    private static readonly Option<string?> Proxy = new(Connection.RestProxy.Name)
    {
        Description = "URL of a REST proxy.",
        HelpName = "url",
    };

    private static readonly Option<string?> User = new("--user")
    {
        Description = "SASL user name. The protocol is SASL_SSL with SCRAM-SHA-512 unless security.protocol and sasl.mechanism are set.",
    };

    private static readonly Option<FileInfo?> PasswordFile = Passwords.FileOption("--password-file");
    private static readonly Option<string?> RegistryUser = new("--registry-user") { Description = "User name for the schema registry." };
    private static readonly Option<FileInfo?> RegistryPasswordFile = Passwords.FileOption("--registry-password-file");
    private static readonly Option<bool> None = new("--none") { Description = "Use no profile by default." };

    /// <summary>The noun with its verbs.</summary>
    public static Command Create() => new("profiles", "Save the addresses and credentials of clusters, and select the default cluster.")
    {
        ClientCommand.Local("list", "List the profiles.", List),
        ClientCommand.Local("show", "Print the properties of a profile, without secrets.", Show, Name),
        ClientCommand.Local("set", "Create or change a profile.", SetAsync,
            Name, Connection.BootstrapServer, Registry, Worker, Proxy, Import, Set, Delete,
            User, PasswordFile, RegistryUser, RegistryPasswordFile),
        ClientCommand.Local("use", "Select the default profile, for commands without --bootstrap-server or --profile.", Use, OptionalName, None),
        ClientCommand.Local("delete", "Delete a profile.", Remove, Name),
    };

    private static Task List(ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var store = ProfileStore.Of(parsed);
        var rows = from name in store.Names
                   let properties = Masked(store.Load(name))
                   select new
                   {
                       Name = name,
                       IsCurrent = name == store.Current,
                       Servers = properties.GetValueOrDefault(Connection.BootstrapServersProperty),
                       SchemaRegistry = properties.GetValueOrDefault(Connection.RegistryUrlProperty),
                   };
        output.Rows(rows.ToList(), ("PROFILE", row => row.Name), ("CURRENT", row => row.IsCurrent ? "yes" : ""),
            ("BOOTSTRAP SERVERS", row => row.Servers), ("SCHEMA REGISTRY", row => row.SchemaRegistry));
        return Task.CompletedTask;
    }

    private static Task Show(ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var properties = Masked(ProfileStore.Of(parsed).Load(parsed.GetValue(Name)!));
        output.Done(string.Join('\n', properties.Select(property => $"{property.Key}={property.Value}")), properties);
        return Task.CompletedTask;
    }

    private static async Task SetAsync(ParseResult parsed, Output output, CancellationToken cancellation)
    {
        parsed.Require(parsed.Has(User), User.Name, PasswordFile);
        parsed.Require(parsed.Has(RegistryUser), RegistryUser.Name, RegistryPasswordFile);
        var store = ProfileStore.Of(parsed);
        var name = parsed.GetValue(Name)!;
        var properties = File.Exists(store.PathOf(name)) ? store.Load(name) : new(StringComparer.Ordinal);
        foreach (var key in parsed.GetValue(Delete) ?? [])
        {
            if (!properties.Remove(key))
                throw new CommandException($"profile {name} has no property {key}");
        }
        foreach (var (key, value) in NewProperties(parsed))
            properties[key] = IsRelativePath(key, value) ? Path.GetFullPath(value) : value;
        properties.TryAdd(Connection.BootstrapServersProperty, parsed.GetValue(Connection.BootstrapServer)!);
        await AddCredentialsAsync(properties, parsed, cancellation);
        if (properties.TryGetValue(Connection.RegistryUrlProperty, out var registry))
        {
            var profile = new ClientProperties(name, properties);
            Connection.RegistryOptions(profile.ForService(ClientProperties.RegistryPrefix, registry));
        }
        store.Save(name, properties);
        output.Done($"saved profile {name} in {store.PathOf(name)}", new { Profile = name, Path = store.PathOf(name) });
    }

    private static List<KeyValuePair<string, string>> NewProperties(ParseResult parsed)
    {
        var properties = parsed.GetValue(Import) is { } file ? ClientProperties.Load(file.FullName).ToList() : [];
        foreach (var property in KeyValues.ParseAll(parsed.GetValue(Set)))
        {
            if (SecretNames.Contains(property.Key) && !HasVariable(property.Value))
                throw new CommandException($"{property.Key} is a secret, and other users can read the arguments of a process. "
                    + $"Use {User.Name}, {RegistryUser.Name} or {Import.Name}");
            properties.Add(property);
        }
        if (parsed.Has(Connection.BootstrapServer))
            properties.Add(new(Connection.BootstrapServersProperty, parsed.GetValue(Connection.BootstrapServer)!));
        if (parsed.GetValue(Registry) is { } url)
            properties.Add(new(Connection.RegistryUrlProperty, url));
        if (parsed.GetValue(Worker) is { } worker)
            properties.Add(new(ConnectHttp.UrlProperty, worker));
        if (parsed.GetValue(Proxy) is { } proxy)
            properties.Add(new(QueueClient.UrlProperty, proxy));
        return properties;
    }

    private static async Task AddCredentialsAsync(SortedDictionary<string, string> properties, ParseResult parsed, CancellationToken cancellation)
    {
        if (parsed.GetValue(User) is { } user)
        {
            properties.Remove("sasl.jaas.config");
            properties.TryAdd("security.protocol", "SASL_SSL");
            if (!properties.ContainsKey("sasl.mechanisms"))
                properties.TryAdd("sasl.mechanism", "SCRAM-SHA-512");
            properties["sasl.username"] = user;
            properties["sasl.password"] = await Passwords.ReadAsync(parsed, PasswordFile, "Password", cancellation);
        }
        if (parsed.GetValue(RegistryUser) is { } registryUser)
        {
            var password = await Passwords.ReadAsync(parsed, RegistryPasswordFile, "Schema registry password", cancellation);
            properties.Remove("schema.registry.basic.auth.user.info");
            properties["basic.auth.user.info"] = $"{registryUser}:{password}";
        }
    }

    private static Task Use(ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var name = parsed.GetValue(OptionalName);
        if (name is null != parsed.GetValue(None))
            throw new CommandException($"specify either the name of a profile or {None.Name}");
        var store = ProfileStore.Of(parsed);
        if (name is not null)
            store.Load(name);
        store.Current = name;
        output.Done(name is null ? "commands now use no profile" : $"commands now use profile {name}", new { Profile = name });
        return Task.CompletedTask;
    }

    private static Task Remove(ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var name = parsed.GetValue(Name)!;
        ProfileStore.Of(parsed).Delete(name);
        output.Done($"deleted profile {name}", new { Profile = name, Deleted = true });
        return Task.CompletedTask;
    }

    // A profile is used from any working directory. librdkafka's "probe" stands for the system's CA certificates.
    private static bool IsRelativePath(string key, string value) =>
        key.EndsWith(".location", StringComparison.Ordinal) && value is not ("" or "probe") && !HasVariable(value) && !Path.IsPathRooted(value);

    private static bool HasVariable(string value) => value.Contains("${", StringComparison.Ordinal);

    private static Dictionary<string, string> Masked(SortedDictionary<string, string> properties) => properties.ToDictionary(
        property => property.Key, property => SecretNames.Contains(property.Key) ? Hidden : UrlCredentials().Replace(property.Value, Hidden));

    [GeneratedRegex("(?<=://)[^/]*(?=@)")]
    private static partial Regex UrlCredentials();
}
