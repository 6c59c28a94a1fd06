using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;
using Platform.Connect.Java;

namespace Platform.Connectors.Files;

/// <summary>Opens the file for each batch, so that it follows log rotation.</summary>
internal sealed partial class FileStreamSinkTask(PluginContext context) : SinkTask
{
    private const int SetFlagsCommand = 4;
    private const int LinuxAppendFlag = 0x400;

    // Keeps the tasks of one worker from writing at the same position where the kernel does not.
    private static readonly Lock AppendLock = new();

    private readonly string? _name = context.Config.Get(FileStreamSinkConnector.FileName);
    private readonly ArrayBufferWriter<byte> _lines = new();
    private bool _needsSync;

    public override ValueTask StartAsync(CancellationToken cancellation)
    {
        Append([], syncs: false);
        return ValueTask.CompletedTask;
    }

    public override ValueTask PutAsync(IReadOnlyList<SinkRecord> records, CancellationToken cancellation)
    {
        if (records.Count == 0)
            return ValueTask.CompletedTask;
        _lines.ResetWrittenCount();
        foreach (var record in records)
        {
            Encoding.UTF8.GetBytes(JavaText.Of(record.Value.Value), _lines);
            _lines.Write("\n"u8);
        }
        Append(_lines.WrittenSpan, syncs: false);
        _needsSync = true;
        return ValueTask.CompletedTask;
    }

    public override ValueTask<IReadOnlyDictionary<TopicPartition, long>> PreCommitAsync(
        IReadOnlyDictionary<TopicPartition, long> offsets, CancellationToken cancellation)
    {
        if (_needsSync)
            Append([], syncs: true);
        _needsSync = false;
        return new(offsets);
    }

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int Control(SafeFileHandle file, int command, int argument);

    private void Append(ReadOnlySpan<byte> bytes, bool syncs)
    {
        if (_name is null)
        {
            using var output = Console.OpenStandardOutput();
            output.Write(bytes);
            return;
        }
        try
        {
            var path = FilePaths.Resolve(context, FileStreamSinkConnector.FileName, _name);
            using var file = new FileStream(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
            // FileMode.Append only seeks. Without O_APPEND, two processes would overwrite each other's lines.
            if (OperatingSystem.IsLinux() && Control(file.SafeFileHandle, SetFlagsCommand, LinuxAppendFlag) < 0)
                throw new IOException("The file does not support appending.");
            lock (AppendLock)
            {
                if (file.CanSeek)
                    file.Seek(0, SeekOrigin.End);
                file.Write(bytes);
            }
            file.Flush(flushToDisk: syncs);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new ConnectException($"Cannot write to the file {_name}: {error.Message}", error);
        }
    }
}
