using System.Runtime.InteropServices;
using RocksDbSharp;

namespace Platform.Streams.Storage;

/// <summary>RocksDB's estimate of the size of a key range. The .NET binding has only the raw C function for it.</summary>
internal static class RocksSizes
{
    public static long Estimate(RocksDb database, byte[] from, byte[] to)
    {
        var keys = GC.AllocateArray<byte>(from.Length + to.Length, pinned: true);
        from.CopyTo(keys, 0);
        to.CopyTo(keys, from.Length);

        // The function takes an array for each property of the ranges. Here each array has one item.
        var arguments = GC.AllocateArray<nint>(4, pinned: true);
        ((nint[])[AddressOf(keys, 0), from.Length, AddressOf(keys, from.Length), to.Length]).CopyTo(arguments, 0);
        var size = GC.AllocateArray<long>(1, pinned: true);
        var options = Native.Instance.rocksdb_size_approximation_options_create();
        try
        {
            Native.Instance.rocksdb_size_approximation_options_set_include_memtables(options, 1);
            Native.Instance.rocksdb_approximate_sizes_with_options(database.Handle, options, num_ranges: 1,
                AddressOf(arguments, 0), AddressOf(arguments, 1), AddressOf(arguments, 2), AddressOf(arguments, 3), AddressOf(size, 0));
        }
        finally
        {
            Native.Instance.rocksdb_size_approximation_options_destroy(options);
        }
        GC.KeepAlive(keys);
        GC.KeepAlive(arguments);
        return size[0];
    }

    private static nint AddressOf<T>(T[] pinned, int index) => Marshal.UnsafeAddrOfPinnedArrayElement(pinned, index);
}
