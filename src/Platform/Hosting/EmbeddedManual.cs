namespace Platform.Hosting;

/// <summary>The pages of <c>docs</c>, which are compiled into the binary so that the dashboard can show the manual of its own version.</summary>
internal static class EmbeddedManual
{
    /// <summary>Returns the Markdown of a page such as <c>tutorial</c>, or null if the manual has no such page.</summary>
    public static string? Read(string page)
    {
        using var stream = typeof(EmbeddedManual).Assembly.GetManifestResourceStream($"manual/{page}");
        if (stream is null)
            return null;
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }
}
