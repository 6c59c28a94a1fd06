using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;

namespace Platform.Connectors.ChangeCapture;

/// <summary>The last row that a snapshot has delivered.</summary>
/// <param name="Table">The table, with its schema. It is empty before the first row.</param>
/// <param name="Key">The primary key as text. It is empty if the table has none, and the table is read again.</param>
internal sealed record SnapshotMark(string Table, string[] Key)
{
    // Offsets must stay small for thousands of tables, so they have hashes instead of names.
    private const int HashBytes = 6;

    /// <summary>The <see cref="Token"/> of each table that was read before. Offsets of older releases have null, which
    /// stands for all tables whose names sort before <see cref="Table"/>.</summary>
    public string? Earlier { get; init; }

    /// <summary>The <see cref="SourceTable.OrderOf"/> of the key; null in offsets of older releases.</summary>
    public string? Order { get; init; }

    public static string Token(string table, bool isComplete) =>
        Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(table)).AsSpan(0, HashBytes))
        + (isComplete ? '.' : '~');

    public bool HasCompleted(string table) =>
        Earlier?.Contains(Token(table, isComplete: true), StringComparison.Ordinal)
        ?? string.CompareOrdinal(table, Table) < 0;

    /// <summary>Whether an earlier pass delivered some rows of a table, and could not be continued.</summary>
    public bool HasAbandoned(string table) =>
        Earlier?.Contains(Token(table, isComplete: false), StringComparison.Ordinal) == true;

    /// <summary>Whether <see cref="Key"/> is a position in this version of a table.</summary>
    public bool IsWithin(SourceTable table) =>
        Table == table.Captured.Name && Key.Length > 0 && Key.Length == table.Key.Count
        && (Order is null || Order == table.OrderOf(table.Key));
}
