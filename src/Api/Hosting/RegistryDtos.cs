namespace Platform.Api.Hosting;

/// <summary>Version of the software.</summary>
internal sealed record RegistryVersion(string Version, string CommitId);

/// <summary>The id of the registry's cluster.</summary>
internal sealed record RegistryClusterId(RegistryScope Scope, string Id);

/// <summary>Names of the clusters that the registry belongs to.</summary>
internal sealed record RegistryScope(IReadOnlyList<string> Path, IReadOnlyDictionary<string, string> Clusters);

/// <summary>The deployment type of the server.</summary>
internal sealed record DeploymentAttributes(IReadOnlyList<string> Attributes);
