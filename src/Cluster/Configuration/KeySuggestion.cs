namespace Platform.Cluster.Configuration;

/// <summary>Finds the name that somebody probably meant.</summary>
internal static class KeySuggestion
{
    private const int MaxDistance = 5;

    /// <summary>The nearest of <paramref name="names"/>, or null when none is near.</summary>
    public static string? For(string name, IEnumerable<string> names, int maxDistance = MaxDistance) =>
        EditDistance.Nearest(name, names, Math.Min(maxDistance, name.Length / 3));
}
