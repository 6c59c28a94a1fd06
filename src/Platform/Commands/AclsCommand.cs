namespace Platform.Commands;

/// <summary>`platform acls`: who may do what, in the manner of kafka-acls.</summary>
internal static class AclsCommand
{
    private static readonly Option<string[]> Topic = Many("--topic", "Topic name or prefix, or * for all topics. May be repeated.");
    private static readonly Option<string[]> Group = Many("--group", "Group id or prefix, or * for all groups. May be repeated.");
    private static readonly Option<string[]> TransactionalId = Many("--transactional-id", "Transactional id or prefix, or * for all.");
    private static readonly Option<string[]> DelegationToken = Many("--delegation-token", "Delegation token id, or * for all.");
    private static readonly Option<string[]> UserPrincipal = Many("--user-principal", "User resource for delegation token operations, as User:name.");
    private static readonly Option<bool> Cluster = new("--cluster") { Description = "The cluster resource." };

    private static readonly Option<string> Pattern = new("--resource-pattern-type")
    {
        Description = "Resource pattern type: literal or prefixed. list and delete also accept any and match.",
        DefaultValueFactory = _ => "literal",
    };

    private static readonly Option<string[]> Operation = Many("--operation", "Operation, such as Read, Write, Describe or All. May be repeated.");
    private static readonly Option<string[]> AllowPrincipal = Many("--allow-principal", "Principal to allow, such as User:alice, or User:* for all users.");
    private static readonly Option<string[]> DenyPrincipal = Many("--deny-principal", "Principal to deny. Deny ACLs take precedence over allow ACLs.");
    private static readonly Option<string[]> AllowHost = Many("--allow-host", "IP address or range (10.0.0.0/8) to allow. Default: all hosts.");
    private static readonly Option<string[]> DenyHost = Many("--deny-host", "IP address or range to deny. Default: all hosts.");
    private static readonly Option<string[]> Principal = Many("--principal", "Only ACLs for these principals.");
    private static readonly Option<bool> Producer = new("--producer")
    {
        Description = "The ACLs for a producer: Write, Describe and Create on the topics.",
    };

    private static readonly Option<bool> Consumer = new("--consumer")
    {
        Description = "The ACLs for a consumer: Read and Describe on the topics, and Read on the groups.",
    };

    private static readonly Symbol[] Resources = [Topic, Group, TransactionalId, DelegationToken, UserPrincipal, Cluster, Pattern];

    /// <summary>The noun with its verbs.</summary>
    public static Command Create() => new("acls", "List, add and delete ACLs.")
    {
        ClientCommand.ForAdmin("list", "List all ACLs, or the ACLs of a resource.", ListAsync, [.. Resources, Principal]),
        ClientCommand.ForAdmin("create", "Add ACLs.", CreateAsync,
            [.. Resources, Operation, AllowPrincipal, DenyPrincipal, AllowHost, DenyHost, Producer, Consumer]),
        ClientCommand.ForAdmin("delete", "Delete the ACLs of a resource that match the options.", DeleteAsync,
            [.. Resources, Operation, AllowPrincipal, DenyPrincipal, AllowHost, DenyHost]),
    };

    private static async Task ListAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var principals = parsed.GetValue(Principal) ?? [];
        var found = new List<AclBinding>();
        foreach (var filter in Filters(parsed))
            foreach (var principal in principals.Length == 0 ? (string?[])[null] : principals)
                found.AddRange(await admin.DescribeAclsAsync(filter with { Principal = principal }, cancellation));
        Print(output, found.Distinct());
    }

    private static async Task CreateAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var rules = Rules(parsed).Distinct().ToList();
        if (rules.Count == 0)
            throw new CommandException("an ACL needs a principal: specify --allow-principal or --deny-principal");
        await admin.CreateAclsAsync(rules, cancellation);
        output.Done(string.Join('\n', rules.Select(InWords)), rules);
    }

    // As a prefix * is a letter like any other, and does not mean all names.
    private static string InWords(AclBinding rule) => (rule.PatternType != AclPatternType.Prefixed ? rule
        : rule with { PatternType = AclPatternType.Literal, ResourceName = $"names with the prefix '{rule.ResourceName}'" }).ToString();

    private static async Task DeleteAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var resources = Filters(parsed);
        if (resources.Count == 1 && resources[0].ResourceType == AclResourceType.Any)
            throw new CommandException("specify the resource whose ACLs to delete: --topic, --group, --cluster, ...; '*' selects the wildcard ACLs");
        var who = Who(parsed).ToList();
        var filters = resources.SelectMany(resource => who.Count == 0 ? [resource]
            : from one in who
              from operation in Operations(parsed, AclOperation.Any)
              select resource with { Principal = one.Principal, Host = one.Host, Permission = one.Permission, Operation = operation });
        Print(output, await admin.DeleteAclsAsync([.. filters], cancellation));
    }

    private static void Print(Output output, IEnumerable<AclBinding> rules) => output.Rows(
        rules.OrderBy(rule => rule.ResourceType).ThenBy(rule => rule.ResourceName, StringComparer.Ordinal)
            .ThenBy(rule => rule.Principal, StringComparer.Ordinal).ThenBy(rule => rule.Operation).ToList(),
        ("RESOURCE", rule => rule.ResourceType), ("NAME", rule => rule.ResourceName), ("PATTERN", rule => rule.PatternType),
        ("PRINCIPAL", rule => rule.Principal), ("HOST", rule => rule.Host), ("OPERATION", rule => rule.Operation),
        ("PERMISSION", rule => rule.Permission));

    private static IEnumerable<AclBinding> Rules(ParseResult parsed)
    {
        var pattern = PatternOf(parsed);
        if (pattern is not (AclPatternType.Literal or AclPatternType.Prefixed))
            throw new CommandException("the pattern type of an ACL must be literal or prefixed; any and match apply only to list and delete");
        var resources = Named(parsed).ToList();
        if (resources.Count == 0)
            throw new CommandException("an ACL needs a resource: specify --topic, --group, --transactional-id or --cluster");
        return from resource in resources
               from one in Who(parsed)
               from operation in OperationsOn(resource.Type, parsed)
               select new AclBinding(resource.Type, resource.Name, resource.Type == AclResourceType.Cluster ? AclPatternType.Literal : pattern,
                   one.Principal, one.Host, operation, one.Permission);
    }

    // --producer and --consumer stand for several operations, which differ by the kind of resource.
    private static IEnumerable<AclOperation> OperationsOn(AclResourceType type, ParseResult parsed)
    {
        var (producer, consumer) = (parsed.GetValue(Producer), parsed.GetValue(Consumer));
        if (!producer && !consumer)
            return Operations(parsed, AclOperation.All);
        IEnumerable<AclOperation> ofProducer = (producer, type) switch
        {
            (true, AclResourceType.Topic) => [AclOperation.Write, AclOperation.Describe, AclOperation.Create],
            (true, AclResourceType.TransactionalId) => [AclOperation.Write, AclOperation.Describe],
            _ => [],
        };
        IEnumerable<AclOperation> ofConsumer = (consumer, type) switch
        {
            (true, AclResourceType.Topic) => [AclOperation.Read, AclOperation.Describe],
            (true, AclResourceType.Group) => [AclOperation.Read],
            _ => [],
        };
        return ofProducer.Concat(ofConsumer).Distinct();
    }

    private static List<AclBindingFilter> Filters(ParseResult parsed)
    {
        var pattern = PatternOf(parsed);
        var named = Named(parsed).Select(resource => new AclBindingFilter(resource.Type, resource.Name,
            resource.Type == AclResourceType.Cluster ? AclPatternType.Literal : pattern)).ToList();
        return named.Count > 0 ? named : [new AclBindingFilter()];
    }

    private static IEnumerable<(AclResourceType Type, string Name)> Named(ParseResult parsed) =>
    [
        .. (parsed.GetValue(Topic) ?? []).Select(name => (AclResourceType.Topic, name)),
        .. (parsed.GetValue(Group) ?? []).Select(name => (AclResourceType.Group, name)),
        .. (parsed.GetValue(TransactionalId) ?? []).Select(name => (AclResourceType.TransactionalId, name)),
        .. (parsed.GetValue(DelegationToken) ?? []).Select(name => (AclResourceType.DelegationToken, name)),
        .. (parsed.GetValue(UserPrincipal) ?? []).Select(name => (AclResourceType.User, name)),
        .. parsed.GetValue(Cluster) ? [(AclResourceType.Cluster, AclBinding.ClusterName)] : Array.Empty<(AclResourceType, string)>(),
    ];

    private static IEnumerable<(string Principal, string Host, AclPermission Permission)> Who(ParseResult parsed) =>
    [
        .. Who(parsed, AllowPrincipal, AllowHost, AclPermission.Allow), .. Who(parsed, DenyPrincipal, DenyHost, AclPermission.Deny),
    ];

    private static IEnumerable<(string, string, AclPermission)> Who(
        ParseResult parsed, Option<string[]> principals, Option<string[]> hosts, AclPermission permission) =>
        from principal in parsed.GetValue(principals) ?? []
        from host in parsed.GetValue(hosts) is { Length: > 0 } named ? named : [AclBinding.Wildcard]
        select (principal, host, permission);

    private static IEnumerable<AclOperation> Operations(ParseResult parsed, AclOperation otherwise) =>
        parsed.GetValue(Operation) is { Length: > 0 } names ? names.Select(Parse<AclOperation>) : [otherwise];

    private static AclPatternType PatternOf(ParseResult parsed) => Parse<AclPatternType>(parsed.GetValue(Pattern)!);

    private static T Parse<T>(string name)
        where T : struct, Enum => AclNames.TryParse<T>(name, out var value) ? value
            : throw new CommandException($"'{name}' is not one of {string.Join(", ", Enum.GetNames<T>().Skip(1))}");

    private static Option<string[]> Many(string name, string description) => new(name) { Description = description };
}
