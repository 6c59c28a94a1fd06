using System.Text;
using Platform.Storage.Checkpoints;

namespace Platform.Storage.Tests.Directories;

/// <summary>The file by which a log directory says whose it is, as builds of Kafka have written it over the years.</summary>
public sealed class MetaPropertiesTests
{
    private const string Path = "/data/meta.properties";
    private readonly MemoryFileSystem _files = new();

    public MetaPropertiesTests() => _files.CreateDirectory("/data");

    [Theory]
    [InlineData("#\n#Sun Dec 20 16:59:13 UTC 2026\nnode.id=3\ndirectory.id=ll2Kw8A7yyXA20gEs8I8cA\nversion=1\ncluster.id=c\n", true)]
    [InlineData("\uFEFFversion=1\r\ncluster.id=c\r\nnode.id=3\r\ndirectory.id=ll2Kw8A7yyXA20gEs8I8cA\r\n", true)]
    [InlineData("version=1\ncluster.id=c\nnode.id=3\n", false)]
    [InlineData("version=0\ncluster.id=c\nbroker.id=3\n", false)]
    public void Every_form_says_which_node_it_is_of(string text, bool hasDirectoryId)
    {
        Write(text);

        var read = MetaProperties.Read(_files, "/data")!;

        Assert.Equal(("c", 3), (read.ClusterId, read.NodeId));
        Assert.Equal(hasDirectoryId ? "ll2Kw8A7yyXA20gEs8I8cA" : Uuid.Zero.ToString(), read.DirectoryId.ToString());
    }

    [Theory]
    [InlineData("version=2\ncluster.id=c\nnode.id=3\n", "version is '2', but only 0 and 1 are supported")]
    [InlineData("version=0\ncluster.id=c\n", "'broker.id' is missing")]
    [InlineData("version=1\ncluster.id=c\nnode.id=three\n", "node.id is 'three', but must be a non-negative number")]
    [InlineData("version=1\ncluster.id=c\nnode.id=3\ndirectory.id=x\n", "directory.id is 'x', which is not a valid id")]
    public void What_is_wrong_is_named_with_its_file(string text, string problem)
    {
        Write(text);

        Assert.Equal($"{Path}: {problem}",
            Assert.Throws<LogDirectoryException>(() => MetaProperties.Read(_files, "/data")).Message.WithSlashes());
    }

    private void Write(string text) => AtomicFile.Write(_files, Path, Encoding.UTF8.GetBytes(text));
}
