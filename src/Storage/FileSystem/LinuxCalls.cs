using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Platform.Storage.FileSystem;

/// <summary>File system calls of 64-bit Linux that .NET lacks. Constants and layouts are the same on x64 and arm64.</summary>
[SupportedOSPlatform("linux")]
internal static partial class LinuxCalls
{
    internal const int FallocateKeepSize = 1;
    internal const uint SyncFileRangeWrite = 2;
    internal const int SetOpenFileLock = 37;
    internal const int SetStatusFlags = 4;
    internal const int NoAccessTime = 0x40000;
    internal const short WriteLock = 1;
    internal const short NoLock = 2;
    internal const int NoAccess = 0;
    internal const int MapShared = 1;
    internal const nint MapFailed = -1;

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    internal static partial int FlushData(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "syncfs", SetLastError = true)]
    internal static partial int SyncFileSystem(SafeFileHandle anyFile);

    [LibraryImport("libc", EntryPoint = "fallocate", SetLastError = true)]
    internal static partial int Allocate(SafeFileHandle file, int mode, long position, long count);

    [LibraryImport("libc", EntryPoint = "sync_file_range", SetLastError = true)]
    internal static partial int SyncFileRange(SafeFileHandle file, long position, long count, uint flags);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    internal static partial int Control(SafeFileHandle file, int command, in RangeLock range);

    [LibraryImport("libc", EntryPoint = "fcntl")]
    internal static partial int Control(SafeFileHandle file, int command, int flags);

    [LibraryImport("libc", EntryPoint = "mmap")]
    internal static partial nint Map(nint address, nuint length, int protection, int flags, SafeFileHandle file, long position);

    [LibraryImport("libc", EntryPoint = "munmap")]
    internal static partial int Unmap(nint address, nuint length);

    /// <summary>struct flock. A start and a length of 0 cover the whole file.</summary>
    [StructLayout(LayoutKind.Sequential)]
    internal readonly record struct RangeLock(short Type, short Whence = 0, long Start = 0, long Length = 0, int Process = 0);
}
