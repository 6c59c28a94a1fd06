namespace Platform.Cluster.Configuration;

/// <summary>Finds the name that somebody probably meant.</summary>
internal static class KeySuggestion
{
    private const int MaxDistance = 5;

    /// <summary>The nearest of <paramref name="names"/>, or null when none is near.</summary>
    public static string? For(string name, IEnumerable<string> names, int maxDistance = MaxDistance)
    {
        var best = Math.Min(maxDistance, name.Length / 3) + 1;
        string? nearest = null;
        foreach (var candidate in names)
        {
            if (Math.Abs(candidate.Length - name.Length) >= best)
                continue;
            var distance = EditDistance.Between(name, candidate);
            if (distance < best)
                (best, nearest) = (distance, candidate);
        }
        return nearest;
    }
}
