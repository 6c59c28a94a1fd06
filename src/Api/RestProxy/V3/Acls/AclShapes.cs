namespace Platform.Api.RestProxy.V3.Acls;

/// <summary>The URL of an ACL, which is the ACL list with filters that match only this ACL.</summary>
internal sealed record AclMetadata(string Self);

/// <summary>An ACL.</summary>
internal sealed record KafkaAclResource(
    string Kind, AclMetadata Metadata, string ClusterId, string ResourceType, string ResourceName, string PatternType,
    string Principal, string Host, string Operation, string Permission);

/// <summary>An ACL to create.</summary>
internal sealed record CreateAclRequest(
    string ResourceType, string ResourceName, string PatternType, string Principal, string Host, string Operation,
    string Permission);

/// <summary>The ACLs to create.</summary>
internal sealed record BatchCreateAclRequest(IReadOnlyList<CreateAclRequest> Data);

/// <summary>The deleted ACLs.</summary>
internal sealed record DeletedAcls(IReadOnlyList<KafkaAclResource> Data);
