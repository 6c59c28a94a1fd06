using Microsoft.AspNetCore.Components.Routing;

namespace Platform.Dashboard.Shell;

/// <summary>A link that knows its page also when somebody typed a slash behind the address.</summary>
public sealed class MenuLink : NavLink
{
    /// <inheritdoc/>
    protected override bool ShouldMatch(string uriAbsolute)
    {
        var address = uriAbsolute.Replace("/?", "?", StringComparison.Ordinal).TrimEnd('/');
        // A name that cannot be part of a path has an address such as group?id=a/b, which belongs to the groups.
        return base.ShouldMatch(address) || base.ShouldMatch($"{address.Split('?')[0]}s");
    }
}
