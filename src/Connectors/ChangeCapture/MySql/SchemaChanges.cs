using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>Writes DDL statements to the schema change topic. They are not parsed, so <c>tableChanges</c> is always empty.</summary>
internal sealed class SchemaChanges(CaptureSettings settings, EventWriter events)
{
    private static readonly Schema Text = SourceInfo.OptionalString;
    private static readonly Schema Number = Schema.Int32.Optional();
    private static readonly Schema Flag = Schema.Boolean.Optional();
    private static readonly Schema Names = Schema.Array(Schema.String).Optional();

    private static readonly Schema ColumnSchema = Struct("Column", new("name", Schema.String), new("jdbcType", Schema.Int32), new("nativeType", Number),
        new("typeName", Schema.String), new("typeExpression", Text), new("charsetName", Text), new("length", Number), new("scale", Number),
        new("position", Schema.Int32), new("optional", Flag), new("autoIncremented", Flag), new("generated", Flag), new("comment", Text),
        new("defaultValueExpression", Text), new("enumValues", Names));

    private static readonly Schema TableSchema = Struct("Table", new("defaultCharsetName", Text), new("primaryKeyColumnNames", Names),
        new("columns", Schema.Array(ColumnSchema)), new("comment", Text)).Optional();

    private readonly Schema _key = settings.Source.Struct("SchemaChangeKey", new SchemaField("databaseName", Schema.String));

    private readonly Schema _value = settings.Source.Struct("SchemaChangeValue", new("source", settings.Source.Schema), new("ts_ms", Schema.Int64),
        new("databaseName", Text), new("schemaName", Text), new("ddl", Text),
        new("tableChanges", Schema.Array(Struct("Change", new("type", Schema.String), new("id", Schema.String), new("table", TableSchema)))));

    public bool IsEnabled { get; } = settings.Config.Get(MySqlKeys.SchemaChanges);

    public void Write(string database, string ddl, StructValue source, OffsetMap? offset) => events.Add(settings.Prefix, new(_key, _key.NewStruct(database)),
        new(_value, _value.NewStruct(source, events.NowMs, database, Value.Null, ddl, Value.FromArray())), offset, events.Headers, ddl.Length);

    private static Schema Struct(string name, params SchemaField[] fields) => Schema.Struct(null, fields).Named($"io.debezium.connector.schema.{name}");
}
