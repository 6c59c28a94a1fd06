namespace Platform.Cluster.Configuration;

/// <content>Who may do what.</content>
public static partial class BrokerConfigs
{
    private const string StandardAuthorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

    /// <summary>Who decides about access.</summary>
    public static readonly ConfigKey<string> AuthorizerClassName = Group.String("authorizer.class.name", "",
        oneOf: ["", StandardAuthorizer],
        doc: $"Set it to {StandardAuthorizer} to check every request against the ACLs. If it is empty, "
            + "all requests are allowed. It must be the same on all nodes.");

    /// <summary>Whom no rule binds.</summary>
    public static readonly ConfigKey<string> SuperUsers = Group.String("super.users", "",
        doc: "Semicolon-separated principals that bypass ACLs, such as User:alice. The nodes must be super users, or have ACLs for "
        + "ClusterAction, Create and Describe. Without authentication, their principal is User:ANONYMOUS.");

    /// <summary>What holds where there are no rules.</summary>
    public static readonly ConfigKey<bool> AllowEveryoneIfNoAclFound = Group.Boolean("allow.everyone.if.no.acl.found", false,
        doc: "Allow every principal to access resources that have no ACL.");
}
