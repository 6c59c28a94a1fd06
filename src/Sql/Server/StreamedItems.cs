using System.Buffers;
using System.IO.Pipelines;
using System.Text.Json.Nodes;

namespace Platform.Sql.Server;

/// <summary>Frames the JSON items of a streamed response, either as lines or as one array with an item on each line.</summary>
internal sealed class StreamedItems(PipeWriter body, bool isArray)
{
    private bool _hasItems;

    public void Write(JsonObject item)
    {
        BeginItem();
        body.Write(JsonSerializer.SerializeToUtf8Bytes(item, SqlErrorMiddleware.Json));
        EndItem();
    }

    public void BeginItem()
    {
        if (isArray)
            body.Write(_hasItems ? ",\n"u8 : "["u8);
        _hasItems = true;
    }

    public void EndItem()
    {
        if (!isArray)
            body.Write("\n"u8);
    }

    public void Close()
    {
        if (isArray)
            body.Write(_hasItems ? "]"u8 : "[]"u8);
    }
}
