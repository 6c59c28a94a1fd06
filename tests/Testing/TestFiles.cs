namespace Platform.Testing;

/// <summary>Paths and files, handled in ways that also work on Windows.</summary>
public static class TestFiles
{
    /// <summary>For comparing paths, and for properties and JAAS text, where a backslash starts an escape.</summary>
    public static string WithSlashes(this string text) => text.Replace(Path.DirectorySeparatorChar, '/');

    /// <summary>Reads a file that a node may have open for writing, which File.ReadAllBytes does not allow.</summary>
    public static byte[] ReadShared(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        var content = new byte[file.Length];
        file.ReadExactly(content);
        return content;
    }
}
