namespace Platform.Connect;

/// <summary>Limits the files that connector configs can name. Without it, anyone who can create a connector could read the worker's secrets.</summary>
public sealed class FileAccessPolicy
{
    internal const string ConfigName = "connector.allowed.paths";

    // Linux gives up after the same number of links.
    private const int MaxLinks = 40;

    private readonly IReadOnlyList<string>? _directories;

    /// <summary>Allows the files in these directories. A relative path in a config is relative to the first one.</summary>
    public FileAccessPolicy(IEnumerable<string> directories) => _directories = [.. directories.Select(Path.GetFullPath)];

    private FileAccessPolicy()
    {
    }

    /// <summary>Allows every file.</summary>
    public static FileAccessPolicy Unrestricted { get; } = new();

    /// <summary>Returns the full path of a file that the config <paramref name="key"/> names.</summary>
    /// <exception cref="ConfigException">The worker does not allow the path.</exception>
    public string Resolve(ConfigKey key, string path)
    {
        if (path.Contains('\0', StringComparison.Ordinal))
            throw key.Invalid(path, "A path cannot contain a null character");
        if (_directories is null)
            return Path.GetFullPath(path);
        if (_directories.Count == 0)
            throw key.Invalid(path, $"This worker does not let connectors use its files. List the directory in the worker's {ConfigName}");

        var fullPath = Path.GetFullPath(path, _directories[0]);
        var target = AsDirectory(FollowLinks(fullPath, MaxLinks));
        if (!_directories.Any(directory => target.StartsWith(AsDirectory(FollowLinks(directory, MaxLinks)), StringComparison.Ordinal)))
            throw key.Invalid(path, $"The path is outside the worker's {ConfigName} ({string.Join(", ", _directories)})");
        return fullPath;
    }

    // The closing separator keeps /data from matching /data-old.
    private static string AsDirectory(string path) => path.TrimEnd(Path.DirectorySeparatorChar) + Path.DirectorySeparatorChar;

    private static string FollowLinks(string path, int linksLeft)
    {
        if (Path.GetDirectoryName(path) is not { } parent)
            return path;
        var directory = FollowLinks(parent, linksLeft);
        var entry = Path.Join(directory, Path.GetFileName(path));
        if (linksLeft == 0 || new FileInfo(entry).LinkTarget is not { } target)
            return entry;
        return FollowLinks(Path.GetFullPath(target, directory), linksLeft - 1);
    }
}
