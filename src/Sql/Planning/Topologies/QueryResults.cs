using Platform.Sql.Planning.Rows;
using Platform.Streams;

namespace Platform.Sql.Planning.Topologies;

/// <summary>The rows of a table for pull queries. For a windowed table, a key without a window finds all windows of that key.</summary>
/// <param name="Store">The store.</param>
/// <param name="CanLocateKeys">Whether the store's partition key is that of the topic. If not, a lookup must ask every partition.</param>
internal sealed record TableStore(StateStore<SqlKey, Value[]> Store, bool CanLocateKeys);

internal sealed record QueryResults(KStream<SqlKey?, Value[]?> Stream, TableStore? Table);
