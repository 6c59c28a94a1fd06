using Platform.Storage.Checkpoints;
using Platform.Storage.FileSystem;

namespace Platform.Storage.Directories;

/// <summary><c>log-directories</c>, beside the metadata log: the log directories that a node has had, with their paths, so that one
/// that is no longer there can be named. Those that an operator has given up are marked.</summary>
public sealed class KnownDirectories
{
    /// <summary>Name of the file.</summary>
    public const string FileName = "log-directories";
    private const string GivenUp = "given-up";

    // Among the given-up ids, this one stands for every directory that the file does not list. No replica is ever stored under it.
    private static readonly Uuid AnyUnlisted = DirectoryId.Unassigned;

    private readonly IFileSystem _files;
    private readonly string _path;
    private readonly SortedDictionary<Uuid, string> _paths = [];
    private readonly SortedSet<Uuid> _givenUp = [];

    /// <summary>Reads the file of a directory; nothing is known when there is none.</summary>
    /// <exception cref="CorruptLogException">The file is malformed.</exception>
    public KnownDirectories(IFileSystem files, string directory)
    {
        (_files, _path) = (files, Path.Combine(directory, FileName));
        if (AtomicFile.ReadText(files, _path) is { } text)
            CheckpointText.Parse(_path, text, Accept);
    }

    /// <summary>Where the directory was when it was there last; null when that was before such a file was kept.</summary>
    public string? PathOf(Uuid id) => _paths.GetValueOrDefault(id);

    /// <summary>Has an operator said that the directory will not come back?</summary>
    public bool IsGivenUp(Uuid id) => _givenUp.Contains(id) || (_givenUp.Contains(AnyUnlisted) && !_paths.ContainsKey(id));

    /// <summary>True when a directory is gone that was not given up.</summary>
    public bool IsAnyMissing(IReadOnlyCollection<Uuid> present) =>
        _paths.Keys.Any(id => !present.Contains(id) && !_givenUp.Contains(id));

    /// <summary>Notes where directories are that are there.</summary>
    public void Remember(IEnumerable<LogDirectory> present)
    {
        var isNew = false;
        foreach (var directory in present.Where(each => each.Id != LogDirectory.UnknownId))
        {
            isNew |= _paths.GetValueOrDefault(directory.Id) != directory.Path | _givenUp.Remove(directory.Id);
            _paths[directory.Id] = directory.Path;
        }
        if (isNew)
            TryWrite();
    }

    /// <summary>Forgets directories of which nothing can be missing.</summary>
    /// <param name="used">Those that are there, and those in which the node keeps something.</param>
    public void KeepOnly(IReadOnlySet<Uuid> used)
    {
        // The metadata now names the lost directories. One that goes missing later must not count as given up.
        var hadUnlisted = _givenUp.Remove(AnyUnlisted);
        if (hadUnlisted)
            _givenUp.UnionWith(used.Where(id => !DirectoryId.IsReserved(id) && !_paths.ContainsKey(id)));
        var unused = _paths.Keys.Where(id => !used.Contains(id)).ToList();
        unused.ForEach(id => _paths.Remove(id));
        if (unused.Count > 0 || hadUnlisted)
            TryWrite();
    }

    /// <summary>Notes that directories will not come back.</summary>
    public void GiveUp(IEnumerable<Uuid> ids)
    {
        _givenUp.UnionWith(ids);
        Write();
    }

    /// <summary>Gives up all directories except the present ones, for a node that has lost the metadata log with their ids.</summary>
    public void GiveUpAllExcept(IEnumerable<(Uuid Id, string Path)> present)
    {
        foreach (var (id, path) in present)
            _paths[id] = path;
        GiveUp([AnyUnlisted]);
    }

    // A node with a full disk must start. The next start notes it.
    private void TryWrite()
    {
        try
        {
            Write();
        }
        catch (DiskFullException)
        {
            return;
        }
    }

    private void Write() => AtomicFile.Write(_files, _path, CheckpointText.Format(
        [.. _paths.Select(each => $"{each.Key} {each.Value}"), .. _givenUp.Select(id => $"{id} {GivenUp}")],
        static (line, entry) => line.Append(entry)));

    // Paths are absolute, and so are never the word.
    private bool Accept(string line)
    {
        var blank = line.IndexOf(' ', StringComparison.Ordinal);
        if (blank < 0 || !Uuid.TryParse(line[..blank], out var id))
            return false;
        if (line[(blank + 1)..] is var rest && rest == GivenUp)
            _givenUp.Add(id);
        else
            _paths[id] = rest;
        return true;
    }
}
