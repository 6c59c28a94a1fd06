using Platform.Connect.Rest;

namespace Platform.Commands;

/// <summary>A file with the configs of a connector.</summary>
internal static class ConnectorFile
{
    /// <exception cref="FormatException">The file is neither JSON nor a properties file.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static ConnectorDefinition Read(string path)
    {
        try
        {
            return ConnectorDefinition.FromFile(File.ReadAllBytes(path));
        }
        catch (FormatException error)
        {
            throw new FormatException($"{path}: {error.Message}", error);
        }
    }
}
