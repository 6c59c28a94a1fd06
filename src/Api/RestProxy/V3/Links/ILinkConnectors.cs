using Platform.Client.Admin;

namespace Platform.Api.RestProxy.V3.Links;

/// <summary>A config of a link. A sensitive one has no value.</summary>
internal sealed record LinkConfig(string Name, string? Value, bool IsDefault, bool IsSensitive);

/// <summary>Config changes that apply together. A null value restores the default.</summary>
internal sealed record LinkChange(IReadOnlyList<LinkConfigValue> Configs, bool ValidateOnly);

/// <summary>
/// The connectors that run the links of the cluster <c>target</c>. The host implements this, because the proxy knows
/// neither Connect nor its plugins. Each method fails with a <see cref="Http.ProblemException"/>.
/// </summary>
internal interface ILinkConnectors
{
    /// <summary>The state of each link's connector, as Connect names it.</summary>
    Task<Dictionary<string, string>> ListAsync(AdminClient target, CancellationToken cancellation);

    Task<List<LinkConfig>> DescribeAsync(AdminClient target, string link, CancellationToken cancellation);

    Task CreateAsync(
        AdminClient target, string link, string? sourceClusterId, LinkChange change, CancellationToken cancellation);

    Task AlterAsync(AdminClient target, string link, LinkChange change, CancellationToken cancellation);

    Task AddTopicAsync(AdminClient target, string link, string topic, CancellationToken cancellation);

    /// <summary>Does nothing if the link has no connector.</summary>
    Task DeleteAsync(AdminClient target, string link, CancellationToken cancellation);
}
