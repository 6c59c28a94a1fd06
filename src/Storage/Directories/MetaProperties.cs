using System.Globalization;
using System.Text;
using Platform.Storage.Checkpoints;
using Platform.Storage.FileSystem;

namespace Platform.Storage.Directories;

/// <summary><c>meta.properties</c>: which cluster and node a log directory belongs to.</summary>
/// <param name="ClusterId">Id of the cluster.</param>
/// <param name="NodeId">Id of the node.</param>
/// <param name="DirectoryId">Id of the directory (KIP-858); zero in files from before there were such ids.</param>
public sealed record MetaProperties(string ClusterId, int NodeId, Uuid DirectoryId)
{
    /// <summary>Name of the file.</summary>
    public const string FileName = "meta.properties";
    private const string Version = "1";

    private const string NodeIdKey = "node.id";
    private const string DirectoryIdKey = "directory.id";
    private const char ByteOrderMark = '\uFEFF';

    // Written by Kafka before KRaft: the node is called a broker.
    private const string FirstVersion = "0";

    /// <summary>Reads the file of a directory; null when the directory was not formatted.</summary>
    /// <exception cref="LogDirectoryException">The file is malformed.</exception>
    public static MetaProperties? Read(IFileSystem files, string directory)
    {
        var path = Path.Combine(directory, FileName);
        return AtomicFile.ReadText(files, path) is { } text ? Parse(path, text) : null;
    }

    /// <summary>Formats a directory, which is created when missing.</summary>
    public void Write(IFileSystem files, string directory)
    {
        files.CreateDirectory(directory);
        var text = new StringBuilder()
            .Append(CultureInfo.InvariantCulture, $"cluster.id={ClusterId}\n")
            .Append(CultureInfo.InvariantCulture, $"directory.id={DirectoryId}\n")
            .Append(CultureInfo.InvariantCulture, $"node.id={NodeId}\n")
            .Append(CultureInfo.InvariantCulture, $"version={Version}\n");
        AtomicFile.Write(files, Path.Combine(directory, FileName), text.ToString());
    }

    private static MetaProperties Parse(string path, string content)
    {
        var values = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var line in content.TrimStart(ByteOrderMark).Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            var equals = line.IndexOf('=', StringComparison.Ordinal);
            if (line[0] is not ('#' or '!') && equals > 0)
                values[line[..equals].Trim()] = line[(equals + 1)..].Trim().Replace("\\", "", StringComparison.Ordinal);
        }
        var version = Required("version");
        if (version is not (Version or FirstVersion))
            throw new LogDirectoryException($"{path}: version is '{version}', but only {FirstVersion} and {Version} are supported");
        var node = version == FirstVersion && !values.ContainsKey(NodeIdKey) ? "broker.id" : NodeIdKey;
        if (!int.TryParse(Required(node), NumberStyles.None, CultureInfo.InvariantCulture, out var nodeId))
            throw new LogDirectoryException($"{path}: {node} is '{values[node]}', but must be a non-negative number");
        var directoryId = Uuid.Zero;
        if (values.TryGetValue(DirectoryIdKey, out var text) && !Uuid.TryParse(text, out directoryId))
            throw new LogDirectoryException($"{path}: {DirectoryIdKey} is '{text}', which is not a valid id");
        return new MetaProperties(Required("cluster.id"), nodeId, directoryId);

        string Required(string key) => values.TryGetValue(key, out var value) && value.Length > 0
            ? value
            : throw new LogDirectoryException($"{path}: '{key}' is missing");
    }
}
