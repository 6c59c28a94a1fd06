using System.Text.Json;
using Platform.Sql.Types;

namespace Platform.Sql.Formats;

internal static class JsonValues
{
    public static void Write(Utf8JsonWriter writer, SqlType type, Value value) => throw new NotImplementedException();

    public static Value Read(JsonElement json, SqlType type) => throw new NotImplementedException();
}
